package io.sealift.cli.command.copy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.ObjectArgument;
import io.sealift.cli.argument.ObjectFinder;
import io.sealift.cli.command.FieldNames;
import io.sealift.cli.command.FollowingCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.StartedCopy;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.StoreStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code copy} of an image or a snapshot to one or several regions, as one job. */
@Command(
    name = "copy",
    customSynopsis = "${COMMAND-FULL-NAME} NAME --to=REGION[=KEY][,REGION...] [OPTIONS]")
public final class CopyCommand extends FollowingCommand {
  private final ObjectFinder.Kind kind;

  @Mixin private ObjectArgument source = new ObjectArgument();
  @Mixin private CopyOptions copy = new CopyOptions();

  @Option(names = "--wait", description = "Show the progress until the job ends.")
  private boolean wait;

  /** Creates a command that copies images or snapshots. */
  public CopyCommand(Map<String, String> environment, ObjectFinder.Kind kind) {
    super(environment);
    this.kind = kind;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    ApiClient starting = wait ? client.withTimeout(JobWatcher.START_TIMEOUT) : client;
    JsonNode original = source.find(starting, kind);
    noteVersion(original);
    ObjectNode request = copy.request(starting, kind, original);
    if (copy.dryRun()) {
      return printPlan(
          starting.postRepeatable("/v1/jobs", request), request.path("region").asText(), printout);
    }
    String name = copy.nameFor(original);
    StartedCopy started =
        copy.hasToken()
            ? StartedCopy.exactly(starting, request)
            : StartedCopy.joining(starting, request, name);
    ObjectNode result = started.accepted();
    for (JsonNode target : result.path("targets")) {
      printout.line(
          "%s%s in %s: %s%s"
              .formatted(
                  name,
                  target.has("version") ? ":" + target.path("version").asText() : "",
                  target.path("region").asText(),
                  target.path("imageId").asText(target.path("snapshotIds").path(0).asText()),
                  target.path("present").asBoolean() ? " (up to date)" : ""));
      if (target.has("jobId")) {
        note(
            "%s: a job already runs, and keeps its own options; to change its rate: sealift job limit %s --max-rate RATE"
                .formatted(target.path("region").asText(), target.path("jobId").asText()));
      }
    }
    Optional.ofNullable(result.path("targets").path(0).get("version"))
        .ifPresent(version -> result.set("version", version));
    JsonNode named = original;
    if (result.has("version") && !name.equals(original.path("family").asText())) {
      // The copy may have joined a version of that name that is withdrawn.
      named =
          new ObjectFinder(client)
              .find(kind, name + ":" + result.path("version").asText(), Optional.empty());
      noteVersion(named);
    }
    Stream.of(original, named)
        .filter(image -> image.has("notice"))
        .findFirst()
        .ifPresent(image -> result.set("notice", image.get("notice")));
    if (started.changesNothing()) {
      printout.result(result.put("state", "SUCCEEDED"));
      return ExitCode.DONE;
    }
    started.jobs().keySet().forEach(jobId -> printout.line("job: " + jobId));
    if (!wait) {
      printout.result(result);
      suggest("follow it", "job watch " + result.path("jobId").asText());
      return ExitCode.DONE;
    }
    JsonNode job = ApiJson.tree(follow(client, started, printout));
    printout.result(result.put("state", job.path("state").asText()));
    return JobWatcher.exitCode(job);
  }

  private ExitCode printPlan(JsonNode plan, String source, Printout printout) {
    printout.result(plan);
    boolean refused = false;
    for (JsonNode target : plan.path("targets")) {
      printout.line(target.path("region").asText() + ": " + planned(target));
      if (target.has("waitingReason")) {
        printout.line("  " + target.path("waitingReason").asText());
      }
      List<String> route = target.path("route").valueStream().map(JsonNode::asText).toList();
      if (!route.isEmpty() && !route.equals(List.of(source, target.path("region").asText()))) {
        printout.line("  route: " + String.join(" -> ", route));
      }
      refused |= target.has("problem");
    }
    return refused ? ExitCode.REFUSED : ExitCode.DONE;
  }

  private String planned(JsonNode target) {
    JsonNode problem = target.path("problem");
    if (problem.isObject()) {
      String message = problem.path("message").asText();
      return FieldNames.of(spec().commandLine().getParseResult())
          .translate("%s: %s".formatted(problem.path("field").asText(), message));
    }
    if (target.path("present").asBoolean()) {
      return "up to date";
    }
    long size = target.path("bytes").asLong();
    long expected = target.path("estimatedTransferBytes").asLong(size);
    return "%s (%s)%s%s%s, %s key%s"
        .formatted(
            Amounts.bytes(size),
            expected < size
                ? "about %s to send, at most %s"
                    .formatted(Amounts.bytes(expected), Amounts.bytes(size))
                : "at most %s to send".formatted(Amounts.bytes(size)),
            room(target.path("storeFreeBytes")),
            start(target),
            time(target),
            target.path("keyName").asText("default"),
            target.path("keyCheck").asText().equals("WORKS")
                ? " works"
                : target.has("storeFreeBytes")
                    ? " is checked at the start"
                    : " not checked: no agent answers there");
  }

  /** A reason to wait may be long, so it gets a separate line. */
  private static String start(JsonNode target) {
    if (target.has("waitingReason")) {
      return "";
    }
    int place = target.path("queuePlace").asInt();
    if (place > 0) {
      return ", waits at place " + place;
    }
    return target.has("storeFreeBytes") ? ", starts now" : ", waits for an agent";
  }

  private static String room(JsonNode free) {
    if (free.asLong() == StoreStatus.UNLIMITED_BYTES) {
      return ", the store has no limit";
    }
    return free.isNumber() ? " of %s free".formatted(Amounts.bytes(free.asLong())) : "";
  }

  private static String time(JsonNode target) {
    long expected = target.path("estimatedSeconds").asLong();
    long full = target.path("estimatedFullSeconds").asLong();
    return (target.has("estimatedSeconds") ? ", about " + Amounts.duration(expected) : "")
        + (full > expected ? ", %s if all data is sent".formatted(Amounts.duration(full)) : "");
  }
}
