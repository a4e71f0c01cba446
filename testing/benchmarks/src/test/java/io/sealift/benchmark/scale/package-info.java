/** Tests of a simulated fleet. */
@NullMarked
package io.sealift.benchmark.scale;

import org.jspecify.annotations.NullMarked;
