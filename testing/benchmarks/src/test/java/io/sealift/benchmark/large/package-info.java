/** Tests of the measurements for a large disk. */
@NullMarked
package io.sealift.benchmark.large;

import org.jspecify.annotations.NullMarked;
