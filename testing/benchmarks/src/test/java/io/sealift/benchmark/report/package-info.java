/** Tests of the reports. */
@NullMarked
package io.sealift.benchmark.report;

import org.jspecify.annotations.NullMarked;
