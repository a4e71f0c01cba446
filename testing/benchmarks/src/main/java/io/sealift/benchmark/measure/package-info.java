/** Measures cases in turns, and checks the ratios between them. Does not know what a case does. */
@NullMarked
package io.sealift.benchmark.measure;

import org.jspecify.annotations.NullMarked;
