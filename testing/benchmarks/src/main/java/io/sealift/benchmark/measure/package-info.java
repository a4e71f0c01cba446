/**
 * Measures cases in turns, and checks the ratios between them. As in JMH, warm-ups precede the
 * measured rounds. The cases are interleaved and compared by their medians, so that noise affects
 * them alike. This package does not know what a case does.
 */
@NullMarked
package io.sealift.benchmark.measure;

import org.jspecify.annotations.NullMarked;
