/**
 * Reads the configuration of a process from a file and the environment. Does not know what the
 * settings mean.
 */
@NullMarked
package io.sealift.runtime.config;

import org.jspecify.annotations.NullMarked;
