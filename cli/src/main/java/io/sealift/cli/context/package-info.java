/**
 * The cluster that commands use: log in, choose a saved context, show its state, and open its
 * console.
 */
@NullMarked
package io.sealift.cli.context;

import org.jspecify.annotations.NullMarked;
