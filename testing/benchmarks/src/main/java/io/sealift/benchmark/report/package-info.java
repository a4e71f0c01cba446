/** Writes the results of a run as tables and as JSON. Measures nothing. */
@NullMarked
package io.sealift.benchmark.report;

import org.jspecify.annotations.NullMarked;
