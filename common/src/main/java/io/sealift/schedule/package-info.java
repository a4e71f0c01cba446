/** Repeats work: in the background, or after a pause if it has failed. */
@NullMarked
package io.sealift.schedule;

import org.jspecify.annotations.NullMarked;
