/** Tests of the floors. */
@NullMarked
package io.sealift.benchmark.floor;

import org.jspecify.annotations.NullMarked;
