/** Tests of a real fleet. */
@NullMarked
package io.sealift.benchmark.fleet;

import org.jspecify.annotations.NullMarked;
