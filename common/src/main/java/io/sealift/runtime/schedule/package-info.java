/**
 * The time and the threads of a role, which a simulation can replace, and the pauses of retries.
 */
@NullMarked
package io.sealift.runtime.schedule;

import org.jspecify.annotations.NullMarked;
