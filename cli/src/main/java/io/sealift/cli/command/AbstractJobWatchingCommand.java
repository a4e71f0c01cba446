package io.sealift.cli.command;

import io.sealift.cli.argument.DurationArgumentParser;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.cli.terminal.RegionProgress;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TargetStateName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** A command that can follow a job to its end. */
public abstract class AbstractJobWatchingCommand extends ClientCommand {

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeoutConverter.class,
      description = "End with 1 after this time, as 90s or 2h. Nothing is cancelled.")
  private @Nullable Duration timeout;

  static final class TimeoutConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return DurationArgumentParser.parse(text, 1, 366);
    }
  }

  @Override
  protected final Optional<Duration> timeout() {
    return Optional.ofNullable(timeout);
  }

  /** Shows the job's progress, and returns the job when it has ended. */
  protected final JobJson follow(ApiClient client, String jobId)
      throws IOException, InterruptedException {
    return follow(client, jobId, region -> true);
  }

  /**
   * Waits for all jobs of a copy request, and prints each job's result. Returns an unsuccessful job
   * if there is one, and otherwise the first job.
   */
  protected final JobJson follow(ApiClient client, SubmittedCopyRequest copy)
      throws IOException, InterruptedException {
    if (ShortList.isLong(copy.jobs().keySet())) {
      return followMany(client, copy.jobs());
    }
    List<JobJson> endedJobs = new ArrayList<>();
    for (Map.Entry<String, Set<String>> entry : copy.jobs().entrySet()) {
      JobJson job = follow(client, entry.getKey(), entry.getValue()::contains);
      endedJobs.add(printResult(job, entry.getKey()) == ExitCode.DONE ? endedJobs.size() : 0, job);
    }
    return endedJobs.get(0);
  }

  /**
   * Shows the progress of the job's targets in the given regions, and returns the job when these
   * targets have ended.
   */
  protected final JobJson follow(ApiClient client, String jobId, Predicate<String> regionFilter)
      throws IOException, InterruptedException {
    setEarlyExitHint(
        "still running: %s, or %s"
            .formatted(hints().command("job watch", jobId), hints().command("job cancel", jobId)));
    JobJson endedJob;
    try (ProgressDisplay display = progress()) {
      endedJob =
          new JobWatcher(client, jobId, waitReasons(), hints()).awaitEnd(display, regionFilter);
    }
    siteSync().await();
    return endedJob;
  }

  /**
   * Follows the jobs of many regions in one line, and prints one result. A rule starts such jobs.
   */
  private JobJson followMany(ApiClient client, Map<String, Set<String>> jobs)
      throws IOException, InterruptedException {
    setEarlyExitHint("the copies go on; see: " + hints().command("job list"));
    List<JobJson> endedJobs = new ArrayList<>();
    try (ProgressDisplay display = progress()) {
      for (Map.Entry<String, Set<String>> entry : jobs.entrySet()) {
        String prefix = "job %d of %d: ".formatted(endedJobs.size() + 1, jobs.size());
        JobJson job =
            new JobWatcher(client, entry.getKey(), waitReasons(), hints())
                .poll(
                    currentJob ->
                        display.summarize("copy", prefix + RegionProgress.summary(currentJob)),
                    entry.getValue()::contains);
        endedJobs.add(JobWatcher.exitCode(job) == ExitCode.DONE ? endedJobs.size() : 0, job);
      }
      display.remove("copy");
    }
    siteSync().await();
    JobJson combinedJob =
        endedJobs
            .get(0)
            .withTargets(endedJobs.stream().flatMap(job -> job.targets().stream()).toList());
    printResult(combinedJob, combinedJob.jobId().value());
    return combinedJob;
  }

  /**
   * Formats the total and the transferred bytes of a successful job. Empty unless fewer bytes than
   * the total were transferred.
   */
  private static String formatTransferredBytes(JobJson job) {
    long total = 0;
    long sent = 0;
    for (TargetJson target : job.targets()) {
      total += target.bytesTotal();
      sent += target.bytesTransferred().orElse(0L);
    }
    boolean succeeded = JobWatcher.exitCode(job) == ExitCode.DONE;
    return succeeded && sent < total
        ? ", %s, %s sent".formatted(QuantityFormat.bytes(total), QuantityFormat.bytes(sent))
        : "";
  }

  protected final ExitCode printResult(JobJson job, String jobId) {
    String name = job.name().isPresent() ? ImageNames.version(job) : jobId;
    commandOutput.line(
        "%s: %s%s".formatted(name, DisplayText.constant(job.state()), formatTransferredBytes(job)));
    if (ShortList.isLong(job.targets())) {
      commandOutput.line("available in " + RegionProgress.summary(job));
    }
    JobWatcher.failure(job).ifPresent(this::printNote);
    JobWatcher.remedies(job).forEach(remedy -> printNote(hints().hint(remedy)));
    if (job.kind() == JobKind.COPY
        && !spec().commandLine().getParseResult().hasMatchedOption("--transfer")) {
      explainSmallSaving(job);
    }
    return JobWatcher.exitCode(job);
  }

  /**
   * Suggests {@code --transfer compact} if the job transferred more than half of the image's bytes.
   * Does nothing for an image's first version.
   */
  private void explainSmallSaving(JobJson job) {
    boolean sentMost =
        job.targets().stream()
            .anyMatch(target ->
                target.state() == TargetStateName.AVAILABLE
                    && 2 * target.bytesTransferred().orElse(0L) > target.bytesTotal());
    if (isInteractive() && job.version().orElse(0) > 1 && sentMost) {
      printNote(
          "on a fast link, a copy without a rule gets no patch; --transfer compact may send less");
    }
  }
}
