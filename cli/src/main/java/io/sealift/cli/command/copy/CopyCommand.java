package io.sealift.cli.command.copy;

import io.sealift.cli.argument.EncryptionKeyChoice;
import io.sealift.cli.argument.ResolvedResource;
import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.AbstractJobWatchingCommand;
import io.sealift.cli.command.FieldToOptionMapper;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.SubmittedCopyRequest;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.AcceptedTarget;
import io.sealift.protocol.api.JobApi.KeyCheck;
import io.sealift.protocol.api.JobApi.PlannedJob;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobApi.TargetProblem;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.StoreStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code copy} of an image or a snapshot to one or several regions, as one job. */
@Command(
    name = "copy",
    customSynopsis = "${COMMAND-FULL-NAME} NAME --to=REGION[=KEY][,REGION...] [OPTIONS]")
public final class CopyCommand extends AbstractJobWatchingCommand {
  /** The fields that {@code --json} adds to the coordinator's answer. */
  private record Result(List<Object> targets, Optional<Integer> version, Optional<String> notice) {}

  private final ResourceResolver.Kind kind;

  @Mixin private ResourceArgument source = new ResourceArgument();
  @Mixin private CopyOptions copy = new CopyOptions();

  @Option(names = "--wait", description = "Show the progress until the job ends.")
  private boolean wait;

  public CopyCommand(ResourceResolver.Kind kind) {
    this.kind = kind;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    ApiClient starting = wait ? client.withTimeout(JobWatcher.START_TIMEOUT) : client;
    ResolvedResource original = source.find(starting, kind);
    original.notice().ifPresent(this::note);
    CopyRequest request = copy.request(starting, kind, original);
    if (copy.dryRun()) {
      exitWith(printPlan(starting.call(JobApi.PLAN_JOB, request), request.region()));
      return;
    }
    String name = copy.nameFor(original);
    SubmittedCopyRequest started =
        copy.hasToken()
            ? SubmittedCopyRequest.submit(starting, request)
            : SubmittedCopyRequest.submitOrJoin(starting, request, name);
    List<Object> targets = new ArrayList<>();
    for (AcceptedTarget target : started.targets()) {
      Optional<CopyJobId> joined = Optional.ofNullable(started.joined().get(target));
      if (!ShortList.isLong(started.targets())) {
        print(name, target, joined);
      }
      targets.add(ApiJson.merged(target, Map.of("jobId", joined)));
    }
    if (ShortList.isLong(started.targets())) {
      ShortList.grouped(
              started.targets(),
              AcceptedTarget::region,
              target ->
                  started.joined().containsKey(target)
                      ? "a job already runs, and keeps its own options"
                      : target.present() ? "up to date" : "will get " + name)
          .forEach(printout::line);
    }
    Optional<Integer> version =
        started.targets().stream().findFirst().flatMap(AcceptedTarget::version);
    Optional<String> ofCopy = Optional.empty();
    if (version.isPresent() && !name.equals(original.name())) {
      // If the new name already has a version with this content, the copy becomes part of that
      // version. Warn if that version is withdrawn.
      ofCopy =
          new ResourceResolver(client)
              .find(kind, name + ":" + version.get(), Optional.empty())
              .notice();
      ofCopy.ifPresent(this::note);
    }
    Result result =
        new Result(targets, version, original.notice().isPresent() ? original.notice() : ofCopy);
    if (started.changesNothing()) {
      printout.result(started.accepted(), result, Map.of("state", JobState.SUCCEEDED));
      return;
    }
    ShortList.lines(started.jobs().keySet().stream().map(id -> "job: " + id).toList())
        .forEach(printout::line);
    if (!wait) {
      printout.result(started.accepted(), result);
      suggest("follow it", "job watch", started.accepted().jobId());
      return;
    }
    JobJson job = follow(client, started);
    printout.result(started.accepted(), result, Map.of("state", job.state()));
    exitWith(JobWatcher.exitCode(job));
  }

  private void print(String name, AcceptedTarget target, Optional<CopyJobId> joined) {
    printout.line(
        "%s%s in %s: %s%s"
            .formatted(
                name,
                target.version().map(number -> ":" + number).orElse(""),
                target.region(),
                target
                    .imageId()
                    .map(ImageId::value)
                    .orElseGet(() -> DisplayText.list(target.snapshotIds())),
                target.present() ? " (up to date)" : ""));
    if (joined.isPresent()) {
      note(
          "%s: a job already runs, and keeps its own options; to change its rate: %s"
              .formatted(
                  target.region(),
                  program().command("job limit", joined.get(), "--max-rate", "RATE")));
    }
  }

  private ExitCode printPlan(PlannedJob plan, String source) {
    printout.result(plan);
    long refused = plan.targets().stream().filter(target -> target.problem().isPresent()).count();
    ExitCode code = refused > 0 ? ExitCode.REFUSED : ExitCode.DONE;
    if (ShortList.isLong(plan.targets())) {
      List<PlannedTarget> sorted =
          plan.targets().stream()
              .sorted(
                  Comparator.comparing((PlannedTarget target) -> target.problem().isEmpty())
                      .thenComparing(target -> target.waitingReason().isEmpty()))
              .toList();
      ShortList.grouped(
              sorted,
              PlannedTarget::region,
              target ->
                  planned(target) + target.waitingReason().map(reason -> "; " + reason).orElse(""))
          .forEach(printout::line);
      printout.line(
          "%d of %d regions can get it; --json shows each"
              .formatted(sorted.size() - refused, sorted.size()));
      return code;
    }
    for (PlannedTarget target : plan.targets()) {
      printout.line(target.region() + ": " + planned(target));
      target.base().ifPresent(base -> printout.line("  reuses " + base.name()));
      target.waitingReason().ifPresent(reason -> printout.line("  " + reason));
      List<String> route = target.route().stream().map(RegionId::value).toList();
      if (!route.isEmpty() && !route.equals(List.of(source, target.region().value()))) {
        printout.line("  route: " + String.join(" -> ", route));
      }
    }
    return code;
  }

  private String planned(PlannedTarget target) {
    if (target.problem().isPresent()) {
      TargetProblem problem = target.problem().get();
      return FieldToOptionMapper.of(spec().commandLine().getParseResult())
          .describe(problem.field(), problem.message());
    }
    if (target.present()) {
      return "up to date";
    }
    String size = QuantityFormat.bytes(target.bytes());
    long expected = target.estimatedTransferBytes().orElse(target.bytes());
    return "%s (%s)%s%s%s, %s key %s"
        .formatted(
            size,
            expected < target.bytes()
                ? "about %s to send, at most %s".formatted(QuantityFormat.bytes(expected), size)
                : "at most %s to send".formatted(size),
            target.storeFreeBytes().map(CopyCommand::room).orElse(""),
            start(target),
            time(target),
            target.keyName().orElse(EncryptionKeyChoice.DEFAULT),
            keyCheck(target));
  }

  private static String keyCheck(PlannedTarget target) {
    if (target.keyCheck().filter(check -> check.is(KeyCheck.WORKS)).isPresent()) {
      return "works";
    }
    return target.storeFreeBytes().isPresent()
        ? "is checked at the start"
        : "not checked: no agent answers there";
  }

  /**
   * Returns a suffix that says when the copy to this region would start, such as {@code ", starts
   * now"}. Returns an empty string if the coordinator gave a reason for waiting, which is printed
   * on a separate line.
   */
  private static String start(PlannedTarget target) {
    if (target.waitingReason().isPresent()) {
      return "";
    }
    if (target.queuePlace() > 0) {
      return ", waits at place " + target.queuePlace();
    }
    return target.storeFreeBytes().isPresent() ? ", starts now" : ", waits for an agent";
  }

  private static String room(long free) {
    return free == StoreStatus.UNLIMITED_BYTES
        ? ", the store has no limit"
        : " of %s free".formatted(QuantityFormat.bytes(free));
  }

  private static String time(PlannedTarget target) {
    long full = target.estimatedFullSeconds().orElse(0L);
    return target
            .estimatedSeconds()
            .map(time -> ", about " + QuantityFormat.duration(time))
            .orElse("")
        + (full > target.estimatedSeconds().orElse(0L)
            ? ", %s if all data is sent".formatted(QuantityFormat.duration(full))
            : "");
  }
}
