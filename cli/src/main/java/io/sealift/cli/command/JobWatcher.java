package io.sealift.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.terminal.Waits;
import io.sealift.cli.terminal.Wording;
import io.sealift.client.ApiClient;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.schedule.Backoff;
import io.sealift.schedule.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Follows one job to its end, through restarts of the coordinator, and shows each target's
 * progress.
 */
public final class JobWatcher {
  /** How long a command with running work waits for a coordinator that is away. */
  public static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** How long a command waits for it before the work begins. */
  public static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** The query for a job that is answered at the job's end, or in time for a progress bar. */
  public static final Map<String, String> UNTIL_END = Map.of("waitMillis", "300");

  private static final String RUNNING = "RUNNING";
  private static final Set<String> ENDS = Set.of("AVAILABLE", "CREATE_FAILED", "CANCELLED");

  /** These reasons name an address or a time, which the progress has no room for. */
  private static final Set<String> EXPLAINED =
      Set.of("SOURCE_UNREACHABLE", "STORE_UNAVAILABLE", "KEY_SERVICE_UNAVAILABLE", "BANDWIDTH_OFF");

  private final ApiClient client;
  private final String jobId;
  private final Waits waits;

  /** Follows the job through this client, and tells {@code waits} what the job waits for. */
  public JobWatcher(ApiClient client, String jobId, Waits waits) {
    this.waits = waits;
    this.client = client.withTimeout(TIMEOUT);
    this.jobId = jobId;
  }

  /** Returns the job once it has ended. */
  public JsonNode untilEnd(ProgressDisplay display) throws IOException, InterruptedException {
    return untilEnd(display, region -> true);
  }

  /** Does the same for some of the job's regions, as if it had no others. */
  public JsonNode untilEnd(ProgressDisplay display, Predicate<String> regions)
      throws IOException, InterruptedException {
    Set<String> told = new HashSet<>();
    while (true) {
      JsonNode job = part(client.get("/v1/jobs/" + jobId, UNTIL_END), regions);
      show(job, display);
      job.findValues("waitingReason").stream()
          .filter(reason -> EXPLAINED.contains(reason.path("code").asText()))
          .map(reason -> reason.path("message").asText())
          .filter(told::add)
          .forEach(waits::print);
      waits.set(unfinished(job));
      if (hasEnded(job)) {
        return job;
      }
    }
  }

  /** Returns the job once its first target is not waiting any more, or the job has ended. */
  public JsonNode untilStarted() throws IOException, InterruptedException {
    Retries retries = new Retries(Backoff.POLL);
    while (true) {
      JsonNode job = current();
      String target = job.path("targets").path(0).path("state").asText();
      boolean isWaiting =
          target.equals("WAITING") || target.equals("PREFLIGHT") || target.equals("PAUSED");
      if (!isWaiting || hasEnded(job)) {
        waits.set("");
        return job;
      }
      if (target.equals("PAUSED") || job.at("/targets/0/waitingReason").isObject()) {
        waits.print(unfinished(job));
      } else {
        waits.set(unfinished(job));
      }
      retries.pause();
    }
  }

  /** Names the unfinished targets with their reasons. Empty for an ended job. */
  private String unfinished(JsonNode job) {
    return hasEnded(job)
        ? ""
        : job.path("targets")
            .valueStream()
            .filter(target -> !ENDS.contains(target.path("state").asText()))
            .map(target -> target.path("region").asText() + ": " + reason(target))
            .collect(Collectors.joining("; ", "waiting for ", ""));
  }

  private String reason(JsonNode target) {
    String state = target.path("state").asText();
    return state.equals("PAUSED")
        ? Wording.paused(jobId)
        : target.at("/waitingReason/message").asText(Wording.constant(state) + waitsFor(target));
  }

  private static JsonNode part(JsonNode job, Predicate<String> regions) {
    List<JsonNode> targets =
        job.path("targets")
            .valueStream()
            .filter(target -> regions.test(target.path("region").asText()))
            .toList();
    if (targets.size() == job.path("targets").size()) {
      return job;
    }
    Set<String> states =
        targets.stream().map(target -> target.path("state").asText()).collect(Collectors.toSet());
    ObjectNode part = job.deepCopy();
    part.putArray("targets").addAll(targets);
    if (!ENDS.containsAll(states)) {
      return part;
    }
    return part.put(
        "state",
        states.equals(Set.of("AVAILABLE"))
            ? "SUCCEEDED"
            : states.equals(Set.of("CANCELLED")) ? "CANCELLED" : "FAILED");
  }

  private JsonNode current() throws IOException, InterruptedException {
    return client.get("/v1/jobs/" + jobId, Map.of());
  }

  /** Whether the job's state is final. */
  public static boolean hasEnded(JsonNode job) {
    return !RUNNING.equals(job.path("state").asText());
  }

  /** The exit code of a command that waited for this ended job. */
  public static ExitCode exitCode(JsonNode endedJob) {
    return switch (endedJob.path("state").asText()) {
      case "SUCCEEDED" -> ExitCode.DONE;
      case "CANCELLED" -> ExitCode.CANCELLED;
      default -> ExitCode.FAILED;
    };
  }

  /** The first failure among the job's targets, in words. */
  public static Optional<String> failure(JsonNode job) {
    for (JsonNode target : job.path("targets")) {
      JsonNode failure = target.path("failure");
      if (failure.isObject()) {
        String advice = failure.path("advice").asText("");
        return Optional.of(
            "%s: %s: %s%s"
                .formatted(
                    target.path("region").asText(),
                    failure.path("code").asText(),
                    failure.path("message").asText(),
                    advice.isEmpty() ? "" : " (" + advice + ")"));
      }
    }
    return Optional.empty();
  }

  /** The reason why a target waits, in brackets after a space; empty if it does not wait. */
  public static String waitsFor(JsonNode target) {
    String waitingReason = target.path("waitingReason").path("code").asText();
    if (waitingReason.equals("NOT_AT_HUB")) {
      return " (for hub %s)".formatted(target.path("via").asText());
    }
    if (!waitingReason.isEmpty()) {
      return " (waits: " + Wording.constant(waitingReason) + ")";
    }
    return target.hasNonNull("queuePlace")
        ? " (place " + target.get("queuePlace").asText() + ")"
        : "";
  }

  private static void show(JsonNode job, ProgressDisplay display) {
    for (JsonNode target : job.path("targets")) {
      String state = target.path("state").asText() + waitsFor(target);
      long total = target.path("bytesTotal").asLong();
      long done = target.path("bytesDone").asLong();
      // 100% is shown only for an available image: after the data, the manifests are written.
      long shown = state.equals("AVAILABLE") ? done : Math.min(done, Math.max(0, total - 1));
      display.report(target.path("region").asText(), state, shown, total);
    }
  }
}
