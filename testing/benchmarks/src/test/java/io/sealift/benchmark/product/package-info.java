/** Tests of the emulated link. */
@NullMarked
package io.sealift.benchmark.product;

import org.jspecify.annotations.NullMarked;
