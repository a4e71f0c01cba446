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
  @Mixin private CopyOptions options = new CopyOptions();

  @Option(names = "--wait", description = "Show the progress until the job ends.")
  private boolean wait;

  public CopyCommand(ResourceResolver.Kind kind) {
    this.kind = kind;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    ApiClient submitClient = wait ? client.withTimeout(JobWatcher.START_TIMEOUT) : client;
    ResolvedResource original = source.find(submitClient, kind);
    original.notice().ifPresent(this::printNote);
    CopyRequest request = options.request(submitClient, kind, original);
    if (options.dryRun()) {
      exitWith(printPlan(submitClient.call(JobApi.PLAN_JOB, request), request.region()));
      commandOutput.takeConsequenceLines().forEach(commandOutput::line);
      return;
    }
    String name = options.nameFor(original);
    SubmittedCopyRequest submitted =
        options.hasToken()
            ? SubmittedCopyRequest.submit(submitClient, request)
            : SubmittedCopyRequest.submitOrJoin(submitClient, request, name);
    List<Object> targets = new ArrayList<>();
    for (AcceptedTarget target : submitted.targets()) {
      Optional<CopyJobId> joinedJobId = Optional.ofNullable(submitted.joined().get(target));
      if (!ShortList.isLong(submitted.targets())) {
        print(name, target, joinedJobId);
      }
      targets.add(ApiJson.merged(target, Map.of("jobId", joinedJobId)));
    }
    if (ShortList.isLong(submitted.targets())) {
      ShortList.grouped(
              submitted.targets(),
              AcceptedTarget::region,
              target ->
                  submitted.joined().containsKey(target)
                      ? "a job already runs, and keeps its own options"
                      : target.present() ? "up to date" : "will get " + name)
          .forEach(commandOutput::line);
    }
    Optional<Integer> version =
        submitted.targets().stream().findFirst().flatMap(AcceptedTarget::version);
    Optional<String> copyNotice = Optional.empty();
    if (version.isPresent() && !name.equals(original.name())) {
      // If the new name already has a version with this content, the copy becomes part of that
      // version. Warn if that version is withdrawn.
      copyNotice =
          new ResourceResolver(client)
              .find(kind, name + ":" + version.get(), Optional.empty())
              .notice();
      copyNotice.ifPresent(this::printNote);
    }
    Result result =
        new Result(
            targets, version, original.notice().isPresent() ? original.notice() : copyNotice);
    if (submitted.changesNothing()) {
      commandOutput.result(submitted.accepted(), result, Map.of("state", JobState.SUCCEEDED));
      return;
    }
    ShortList.lines(submitted.jobs().keySet().stream().map(id -> "job: " + id).toList())
        .forEach(commandOutput::line);
    printConsequences();
    if (!wait) {
      commandOutput.result(submitted.accepted(), result);
      suggest("follow it", "job watch", submitted.accepted().jobId());
      return;
    }
    JobJson job = follow(client, submitted);
    commandOutput.result(submitted.accepted(), result, Map.of("state", job.state()));
    exitWith(JobWatcher.exitCode(job));
  }

  private void print(String name, AcceptedTarget target, Optional<CopyJobId> joinedJobId) {
    commandOutput.line(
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
    if (joinedJobId.isPresent()) {
      printNote(
          "%s: a job already runs, and keeps its own options; to change its rate: %s"
              .formatted(
                  target.region(),
                  hints().command("job limit", joinedJobId.get(), "--max-rate", "RATE")));
    }
  }

  private ExitCode printPlan(PlannedJob plan, String source) {
    commandOutput.result(plan);
    long refusedCount =
        plan.targets().stream().filter(target -> target.problem().isPresent()).count();
    ExitCode code = refusedCount > 0 ? ExitCode.REFUSED : ExitCode.DONE;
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
                  formatPlan(target)
                      + target.waitingReason().map(reason -> "; " + reason).orElse(""))
          .forEach(commandOutput::line);
      commandOutput.line(
          "%d of %d regions can get it; --json shows each"
              .formatted(sorted.size() - refusedCount, sorted.size()));
      return code;
    }
    for (PlannedTarget target : plan.targets()) {
      commandOutput.line(target.region() + ": " + formatPlan(target));
      target.base().ifPresent(base -> commandOutput.line("  reuses " + base.name()));
      target.waitingReason().ifPresent(reason -> commandOutput.line("  " + reason));
      List<String> route = target.route().stream().map(RegionId::value).toList();
      if (!route.isEmpty() && !route.equals(List.of(source, target.region().value()))) {
        commandOutput.line("  route: " + String.join(" -> ", route));
      }
    }
    return code;
  }

  private String formatPlan(PlannedTarget target) {
    if (target.problem().isPresent()) {
      TargetProblem problem = target.problem().get();
      return FieldToOptionMapper.of(spec().commandLine().getParseResult())
          .describe(problem.field(), problem.message());
    }
    if (target.present()) {
      return "up to date";
    }
    String size = QuantityFormat.bytes(target.bytes());
    long estimatedBytes = target.estimatedTransferBytes().orElse(target.bytes());
    return "%s (%s)%s%s%s, %s key %s"
        .formatted(
            size,
            estimatedBytes < target.bytes()
                ? "about %s to send, at most %s"
                    .formatted(QuantityFormat.bytes(estimatedBytes), size)
                : "at most %s to send".formatted(size),
            target.storeFreeBytes().map(CopyCommand::formatFreeSpace).orElse(""),
            formatStart(target),
            formatDuration(target),
            target.keyName().orElse(EncryptionKeyChoice.DEFAULT),
            formatKeyCheck(target));
  }

  private static String formatKeyCheck(PlannedTarget target) {
    if (target.keyCheck().filter(check -> check == KeyCheck.WORKS).isPresent()) {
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
  private static String formatStart(PlannedTarget target) {
    if (target.waitingReason().isPresent()) {
      return "";
    }
    if (target.queuePlace() > 0) {
      return ", waits at place " + target.queuePlace();
    }
    return target.storeFreeBytes().isPresent() ? ", starts now" : ", waits for an agent";
  }

  private static String formatFreeSpace(long freeBytes) {
    return freeBytes == StoreStatus.UNLIMITED_BYTES
        ? ", the store has no limit"
        : " of %s free".formatted(QuantityFormat.bytes(freeBytes));
  }

  private static String formatDuration(PlannedTarget target) {
    long fullSeconds = target.estimatedFullSeconds().orElse(0L);
    return target
            .estimatedSeconds()
            .map(seconds -> ", about " + QuantityFormat.duration(seconds))
            .orElse("")
        + (fullSeconds > target.estimatedSeconds().orElse(0L)
            ? ", %s if all data is sent".formatted(QuantityFormat.duration(fullSeconds))
            : "");
  }
}
