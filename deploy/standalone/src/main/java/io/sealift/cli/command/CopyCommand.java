package io.sealift.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.client.JobWatcher;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.terminal.Amounts;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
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
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    RestClient starting = wait ? client.withPatience(JobWatcher.START_PATIENCE) : client;
    JsonNode original = source.find(starting, kind);
    ObjectNode request = copy.request(starting, kind, original);
    String name = copy.nameFor(original);
    if (!printout.asJson()) {
      noteSameNames(starting, name, request.path("targets"));
    }
    JsonNode accepted = starting.postRepeatable("/v1/jobs", request);
    if (copy.dryRun()) {
      return printPlan(accepted, printout);
    }
    String jobId = accepted.path("jobId").asText();
    for (JsonNode target : accepted.path("targets")) {
      String snapshotId = target.path("snapshotIds").path(0).asText();
      printout.line(
          "%s in %s: %s"
              .formatted(
                  name, target.path("region").asText(), target.path("imageId").asText(snapshotId)));
    }
    printout.line("job: " + jobId);
    if (!wait) {
      printout.result(accepted);
      suggest("follow it", "job watch " + jobId);
      return ExitCode.DONE;
    }
    JsonNode job = follow(client, jobId);
    printout.result(((ObjectNode) accepted.deepCopy()).put("state", job.path("state").asText()));
    return printEnd(job, jobId, printout);
  }

  /** Names are not unique: a second copy is a second image. */
  private void noteSameNames(RestClient client, String name, JsonNode targets)
      throws IOException, InterruptedException {
    Map<String, Instant> newest = new TreeMap<>();
    for (JsonNode found : new ObjectFinder(client).allNamed(kind, name)) {
      newest.merge(
          found.path("region").asText(),
          Instant.parse(found.path("createdAt").asText()),
          (one, other) -> one.isAfter(other) ? one : other);
    }
    for (String region : targets.findValuesAsText("region")) {
      if (newest.containsKey(region)) {
        note(
            "%s already has %s %s \"%s\" (%s); to name the new one: --name NAME"
                .formatted(
                    region,
                    kind == ObjectFinder.Kind.IMAGE ? "an" : "a",
                    kind.noun(),
                    name,
                    Amounts.age(newest.get(region), Instant.now())));
      }
    }
  }

  private ExitCode printPlan(JsonNode plan, Printout printout) {
    printout.result(plan);
    boolean refused = false;
    for (JsonNode target : plan.path("targets")) {
      printout.line(target.path("region").asText() + ": " + planned(target));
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
    int place = target.path("queuePlace").asInt();
    long size = target.path("bytes").asLong();
    long expected = target.path("estimatedTransferBytes").asLong(size);
    return "%s (%s)%s, %s%s, %s key%s"
        .formatted(
            Amounts.bytes(size),
            expected < size
                ? "about %s to send, at most %s"
                    .formatted(Amounts.bytes(expected), Amounts.bytes(size))
                : "at most %s to send".formatted(Amounts.bytes(size)),
            target.has("storeFreeBytes")
                ? " of %s free".formatted(Amounts.bytes(target.path("storeFreeBytes").asLong()))
                : "",
            place == 0 ? "starts now" : "waits at place " + place,
            time(target),
            target.path("keyId").asText("default"),
            target.path("keyCheck").asText().equals("WORKS")
                ? " works"
                : " not checked: no agent answers there");
  }

  private static String time(JsonNode target) {
    long expected = target.path("estimatedSeconds").asLong();
    long full = target.path("estimatedFullSeconds").asLong();
    return (target.has("estimatedSeconds") ? ", about " + Amounts.duration(expected) : "")
        + (full > expected ? ", %s if all data is sent".formatted(Amounts.duration(full)) : "");
  }
}
