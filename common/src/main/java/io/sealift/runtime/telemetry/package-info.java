/** Metrics, log format and traces of a role. Does not measure anything itself. */
@NullMarked
package io.sealift.runtime.telemetry;

import org.jspecify.annotations.NullMarked;
