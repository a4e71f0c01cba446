package io.sealift.benchmark.report;

import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.SampleSeries;
import java.math.BigDecimal;
import java.util.Locale;

/** Shows a group as text. */
public final class TextTable {
  private static final double PERCENT = 100;
  private static final long SMALL_BYTES = 1 << 20;

  private TextTable() {}

  /** Returns the cases of the group, and then the required ratios. */
  public static String of(ResultGroup group) {
    StringBuilder text = new StringBuilder();
    text.append(group.title()).append('\n');
    if (group.outcomes().stream().anyMatch(SampleSeries.class::isInstance)) {
      text.append(
          line(
              "%-34s %9s %9s %21s %7s %9s %7s",
              "", "GB/s", "median s", "fastest-slowest s", "cpu s", "cpu s/GiB", "sent"));
    }
    group.outcomes().forEach(outcome -> text.append(row(outcome)));
    for (Requirement.Judgement judgement : group.judgements()) {
      text.append(
          line(
              "%-34s %s: %s",
              judgement.requirement().product(),
              compared(judgement),
              judgement.met() ? "met" : "MISSED"));
    }
    for (Requirement goal : group.inapplicable()) {
      text.append(line("%-34s not checked: its goal is for another size or place", goal.product()));
    }
    return text.toString();
  }

  private static String row(Outcome outcome) {
    if (outcome instanceof SampleSeries series) {
      return row(series);
    }
    if (outcome instanceof Outcome.Value value) {
      return line("%-52s %8.2f %s", value.name(), value.value(), value.unit());
    }
    Outcome.NotMeasured absent = (Outcome.NotMeasured) outcome;
    return line(
        "%-34s %s: %s",
        absent.name(), absent.hasFailed() ? "FAILED" : "not measured", absent.reason());
  }

  private static String compared(Requirement.Judgement judgement) {
    if (judgement.requirement() instanceof Requirement.Speed speed) {
      return String.format(
          Locale.ROOT,
          "%6.2f x %-24s at least %.1f x",
          judgement.ratio(),
          speed.peer(),
          speed.least());
    }
    if (judgement.requirement() instanceof Requirement.Limit limit) {
      return (limit.isMost() ? "at most " : "at least ")
          + BigDecimal.valueOf(limit.limit()).stripTrailingZeros().toPlainString();
    }
    Requirement.TrafficLimit sent = (Requirement.TrafficLimit) judgement.requirement();
    return String.format(
        Locale.ROOT,
        "%6.2f %% %-24s at most %.2f %%",
        PERCENT * judgement.ratio(),
        "of the data sent",
        PERCENT * sent.most());
  }

  private static String row(SampleSeries series) {
    // Rates are shown only for a large image, because fixed costs dominate a small one.
    boolean hasRate = series.bytes() > SMALL_BYTES;
    return line(
        "%-34s %9s %9.3f %21s %7.2f %9s %s",
        series.name(),
        hasRate ? String.format(Locale.ROOT, "%.3f", series.rate() / 1e9) : "",
        series.median(),
        String.format(Locale.ROOT, "%.3f-%.3f", series.fastest(), series.slowest()),
        series.cpuSeconds(),
        hasRate ? String.format(Locale.ROOT, "%.2f", series.cpuSecondsPerGib()) : "",
        series.sentShare() > 0
            ? String.format(Locale.ROOT, "%5.1f %%", PERCENT * series.sentShare())
            : "");
  }

  @SuppressWarnings("AnnotateFormatMethod") // @FormatMethod is not on the class path.
  private static String line(String format, Object... values) {
    return String.format(Locale.ROOT, format, values).stripTrailing() + "\n";
  }
}
