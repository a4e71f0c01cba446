package io.sealift.cli.command;

import static io.sealift.protocol.api.TargetStateName.AVAILABLE;
import static io.sealift.protocol.api.TargetStateName.CANCELLED;
import static io.sealift.protocol.api.TargetStateName.COMMITTING;
import static io.sealift.protocol.api.TargetStateName.CREATE_FAILED;
import static io.sealift.protocol.api.TargetStateName.CREATING;
import static io.sealift.protocol.api.TargetStateName.PAUSED;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.cli.terminal.RegionProgress;
import io.sealift.cli.terminal.WaitReasonTracker;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.model.FailureCode;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.JobWait;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.api.TargetJson.FailureJson;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Follows one job to its end, through restarts of the coordinator, and shows each target's
 * progress.
 */
public final class JobWatcher {
  /** How long a command retries an unreachable coordinator before its job has started. */
  public static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Makes a job request a long poll that returns when the job ends, or after 300 ms so that the
   * progress bar can be refreshed.
   */
  public static final JobWait LONG_POLL = new JobWait(Optional.of(300));

  private final ApiClient client;
  private final String jobId;
  private final CommandHintFormatter hints;
  private final WaitReasonTracker waitReasons;

  /**
   * Creates a watcher for a job.
   *
   * @param waitReasons receives the reasons why the job is waiting
   */
  public JobWatcher(
      ApiClient client, String jobId, WaitReasonTracker waitReasons, CommandHintFormatter hints) {
    this.hints = hints;
    this.waitReasons = waitReasons;
    this.client = client.withTimeout(ApiClient.JOB_TIMEOUT);
    this.jobId = jobId;
  }

  /** Returns the job once it has ended. */
  public JobJson awaitEnd(ProgressDisplay display) throws IOException, InterruptedException {
    return awaitEnd(display, region -> true);
  }

  /**
   * Waits for the job's targets in the given regions, and returns the job reduced to these targets.
   */
  public JobJson awaitEnd(ProgressDisplay display, Predicate<String> regionFilter)
      throws IOException, InterruptedException {
    return poll(
        job -> {
          if (ShortList.isLong(job.targets())) {
            display.summarize(
                job.name().isPresent() ? ImageNames.version(job) : jobId,
                RegionProgress.summary(job));
          } else {
            job.targets().forEach(target -> showProgress(target, display));
          }
        },
        regionFilter);
  }

  JobJson poll(Consumer<JobJson> onProgress, Predicate<String> regionFilter)
      throws IOException, InterruptedException {

    while (true) {
      JobJson job =
          restrictToRegions(client.call(JobApi.GET_JOB.of(jobId), LONG_POLL), regionFilter);
      onProgress.accept(job);
      job.targets().stream()
          .flatMap(target -> target.waitingReason().stream())
          .filter(JobWatcher::needsOwnLine)
          .map(FailureJson::message)
          .forEach(
              reason -> waitReasons.printFirst(reason, reason, hints.command("job show", jobId)));
      waitReasons.set(formatUnfinishedTargets(job));
      if (hasEnded(job)) {
        return job;
      }
    }
  }

  /**
   * Whether the reason why a copy waits is printed on its own line. Such reasons include an address
   * or a time, and are too long for the progress bar.
   */
  private static boolean needsOwnLine(FailureJson reason) {
    return EnumSet.of(
            FailureCode.SOURCE_UNREACHABLE,
            FailureCode.STORE_UNAVAILABLE,
            FailureCode.KEY_SERVICE_UNAVAILABLE,
            FailureCode.BANDWIDTH_OFF)
        .contains(reason.code());
  }

  /** Returns the job once its first target is not waiting any more, or the job has ended. */
  public JobJson awaitStart() throws IOException, InterruptedException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL);
    while (true) {
      JobJson job = client.call(JobApi.GET_JOB.of(jobId));
      TargetJson target = job.targets().get(0);
      if (hasEnded(job)
          || hasEnded(target)
          || EnumSet.of(CREATING, COMMITTING).contains(target.state())) {
        waitReasons.set("");
        return job;
      }
      if (target.state() == PAUSED || target.waitingReason().isPresent()) {
        waitReasons.print(formatUnfinishedTargets(job));
      } else {
        waitReasons.set(formatUnfinishedTargets(job));
      }
      retries.pause();
    }
  }

  /**
   * Formats a status line with the unfinished targets and what each waits for. Empty for an ended
   * job.
   */
  private String formatUnfinishedTargets(JobJson job) {
    return hasEnded(job)
        ? ""
        : "waiting for "
            + ShortList.clauses(
                job.targets().stream()
                    .filter(target -> !hasEnded(target))
                    .map(target -> target.region() + ": " + reason(target))
                    .toList());
  }

  private String reason(TargetJson target) {
    return target.state() == PAUSED
        ? "paused; to continue: " + hints.command("job resume", jobId)
        : target
            .waitingReason()
            .map(FailureJson::message)
            .orElse(DisplayText.constant(target.state()) + waitingSuffix(target));
  }

  private static JobJson restrictToRegions(JobJson job, Predicate<String> regionFilter) {
    List<TargetJson> targets =
        job.targets().stream()
            .filter(target -> regionFilter.test(target.region().value()))
            .toList();
    if (targets.size() == job.targets().size()) {
      return job;
    }
    JobJson restricted = job.withTargets(targets);
    if (!targets.stream().allMatch(JobWatcher::hasEnded)) {
      return restricted;
    }
    if (targets.stream().allMatch(target -> target.state() == AVAILABLE)) {
      return restricted.withState(JobState.SUCCEEDED);
    }
    boolean isCancelled = targets.stream().allMatch(target -> target.state() == CANCELLED);
    return restricted.withState(isCancelled ? JobState.CANCELLED : JobState.FAILED);
  }

  public static boolean hasEnded(JobJson job) {
    return job.state() != JobState.RUNNING;
  }

  private static boolean hasEnded(TargetJson target) {
    return EnumSet.of(AVAILABLE, CREATE_FAILED, CANCELLED).contains(target.state());
  }

  public static ExitCode exitCode(JobJson endedJob) {
    if (endedJob.state() == JobState.SUCCEEDED) {
      return ExitCode.DONE;
    }
    return endedJob.state() == JobState.CANCELLED ? ExitCode.CANCELLED : ExitCode.FAILED;
  }

  /** The first failure among the job's targets, in words. */
  public static Optional<String> failure(JobJson job) {
    for (TargetJson target : job.targets()) {
      if (target.failure().isPresent()) {
        FailureJson failure = target.failure().get();
        return Optional.of(
            "%s: %s: %s%s"
                .formatted(
                    target.region(),
                    failure.code(),
                    failure.message(),
                    failure.advice().isEmpty() ? "" : " (" + failure.advice() + ")"));
      }
    }
    return Optional.empty();
  }

  /** Returns the commands to suggest to the user for fixing the job's first five failed targets. */
  public static List<Remedy> remedies(JobJson job) {
    return job.targets().stream()
        .flatMap(target -> target.failure().flatMap(FailureJson::remedy).stream())
        .limit(ShortList.MAX_LISTED)
        .toList();
  }

  /**
   * Returns a suffix that says what the target waits for, such as {@code " (place 3)"} in the queue
   * or {@code " (for hub north)"}. Returns an empty string if it does not wait.
   */
  public static String waitingSuffix(TargetJson target) {
    if (target.waitingReason().isEmpty()) {
      return target.queuePlace().map(" (place %d)"::formatted).orElse("");
    }
    FailureCode code = target.waitingReason().get().code();
    return code == FailureCode.NOT_AT_HUB && target.via().isPresent()
        ? " (for hub %s)".formatted(target.via().get())
        : " (waits: %s)".formatted(DisplayText.constant(code));
  }

  private static void showProgress(TargetJson target, ProgressDisplay display) {
    long total = target.bytesTotal();
    // Stay below 100% until the image is available, because manifests are written after the data.
    long max = target.state() == AVAILABLE ? total : Math.max(0, total - 1);
    display.report(
        target.region().value(),
        target.state() + waitingSuffix(target),
        Math.min(target.bytesDone(), max),
        total);
  }
}
