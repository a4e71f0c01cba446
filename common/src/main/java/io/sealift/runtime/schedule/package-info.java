/** Repeats work: in the background, or after a pause if it has failed. */
@NullMarked
package io.sealift.runtime.schedule;

import org.jspecify.annotations.NullMarked;
