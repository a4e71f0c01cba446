/** JMH benchmarks for small parts of a copy. Whole copies are measured elsewhere. */
@NullMarked
package io.sealift.benchmark.part;

import org.jspecify.annotations.NullMarked;
