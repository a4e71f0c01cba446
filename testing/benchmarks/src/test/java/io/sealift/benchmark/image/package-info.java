/** Tests of the images that benchmarks copy. */
@NullMarked
package io.sealift.benchmark.image;

import org.jspecify.annotations.NullMarked;
