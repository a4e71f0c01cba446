package io.sealift.runtime.telemetry;

import static io.sealift.runtime.telemetry.MetricDescription.Kind.COUNTER;
import static io.sealift.runtime.telemetry.MetricDescription.Kind.GAUGE;

/**
 * The names of the per-site metrics, such as how far a site lags behind its replication rules.
 * Coordinators export them, so they also cover sites behind NAT, which Prometheus cannot scrape.
 */
public final class SiteMetricNames {
  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning =
          "Names of which the region lacks a version that their replication rule wants there.")
  public static final String REPLICATION_BEHIND = "sealift.replication.behind";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region",
      meaning = "Age of the oldest version that a rule wants in the region, and that it lacks.")
  public static final String REPLICATION_LAG = "sealift.replication.lag";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region; host: empty for the region itself; account; image",
      meaning =
          "How long a region or a host has lacked the latest version of an image: the age of the"
              + " first version that it has missed, or of a rollback. Only for the 200 oldest cases"
              + " of regions, and 200 of hosts.")
  public static final String VERSION_MISSING = "sealift.version.missing";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "account; image",
      meaning =
          "How long the newest ready version has waited for its approval; for at most 200 images.")
  public static final String VERSION_UNAPPROVED = "sealift.version.unapproved";

  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning = "Hosts that lack the latest version of an image, by their last reports.")
  public static final String HOSTS_BEHIND = "sealift.hosts.behind";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "region; month: current, previous",
      meaning =
          "Image data that the region has received from other regions in a calendar month (UTC). A"
              + " copy counts for the month of its end, or else for the current one. Without"
              + " imports, unfinished segments, Kafka and the headers of packets.")
  public static final String RECEIVED = "sealift.region.received";

  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning = "1 if the site is offline; 0 also while it reconnects, or a wider outage hides it.")
  public static final String OFFLINE = "sealift.region.offline";

  @MetricDescription(
      kind = COUNTER,
      tags = "first: running, finished",
      meaning =
          "Repeated tasks that an agent did not run again, by the state of the first attempt.")
  public static final String DUPLICATE_TASKS = "sealift.duplicate.tasks";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "code; severity; subject; region; message; advice",
      meaning = "Age of each problem of `sealift status`, for at most 100, the urgent ones first.")
  public static final String PROBLEM_AGE = "sealift.problem.age";

  private SiteMetricNames() {}
}
