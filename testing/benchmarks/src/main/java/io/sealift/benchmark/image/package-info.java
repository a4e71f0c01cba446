/** The images that benchmarks copy. Does not know how they are copied. */
@NullMarked
package io.sealift.benchmark.image;

import org.jspecify.annotations.NullMarked;
