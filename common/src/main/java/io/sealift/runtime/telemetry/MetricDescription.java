package io.sealift.runtime.telemetry;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Describes one metric of {@link MetricNames} for users, for the page docs/reference/metrics.md.
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.RUNTIME)
public @interface MetricDescription {
  Kind kind();

  /** The unit of the value; empty for a count. */
  String unit() default "";

  /**
   * The metric's tag names, separated by semicolons, each with its values if they are fixed: {@code
   * "region; state: free, busy"}.
   */
  String tags() default "";

  String meaning();

  /** How the value of a metric changes. */
  enum Kind {
    COUNTER,
    GAUGE,
    /** Measures the duration of events, as a histogram in seconds. */
    TIMER
  }
}
