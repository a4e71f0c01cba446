package io.sealift.coordinator.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.problem.FuzzedProblems;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.RegionReader;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.StrictJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The real deciders, for the fuzzer. They would ignore a report that nobody waits for. So an honest
 * history runs first, and each input meets the state in which its task was open.
 */
public final class FuzzedEngine {
  private static final RegionId NORTH = FakeRegions.NORTH;
  private static final List<Moment> HISTORY = history();

  /** An honest report, and the state before it. */
  private record Moment(ReportMessage.AttemptReport report, Map<String, Entity> state) {}

  private FuzzedEngine() {}

  /** An import, a copy, a new key, a verification, a deletion, and a rebuild of a lost journal. */
  private static List<Moment> history() {
    List<Moment> moments = new ArrayList<>();
    TestName name = new TestName();
    FakeRegions cluster = name.cluster;
    cluster.reports =
        report -> {
          moments.add(new Moment((ReportMessage.AttemptReport) report, cluster.state.entities()));
          cluster.report(report);
        };
    Image image = name.imported();
    name.copied("web", FakeRegions.to(FakeRegions.SOUTH));
    name.key(NORTH, "vms");
    name.run(new Command.VerifyImage(image.imageId()));
    name.run(TestName.delete("web:1", Optional.of(FakeRegions.SOUTH), false));
    name.stores.replaceJournal(Map.of());
    name.slow.add(NORTH);
    name.work();
    assertThat(name.administer(new Command.RebuildRegion(NORTH.value(), Effect.ADD, List.of())))
        .isEmpty();
    name.stores.reports(cluster.take(TaskMessage.ReadManifests.class)).forEach(cluster.reports);
    return moments;
  }

  /** Returns the honest reports, and others about the same tasks. */
  public static List<ReportMessage> validReports() {
    List<ReportMessage> reports = new ArrayList<>();
    for (Moment moment : HISTORY) {
      ReportMessage.AttemptReport report = moment.report();
      reports.add(report);
      reports.add(
          new ReportMessage.AttemptFailed(
              report.head(),
              report.attempt(),
              report.agentId(),
              FailureCode.SOURCE_CORRUPT,
              new UntrustedText("no")));
      if (report instanceof ReportMessage.SegmentSealed) {
        var running = new ReportMessage.RunningAttempt(report.head(), report.attempt(), 1);
        reports.add(
            new ReportMessage.AttemptsRunning(report.agentId(), report.region(), List.of(running)));
      } else if (report instanceof ReportMessage.TargetCommitted done) {
        SnapshotId snapshot = done.snapshots().get(0).snapshotId();
        reports.add(new ReportMessage.DamageSuspected(done.agentId(), done.region(), snapshot, 0));
      }
    }
    return reports;
  }

  /** Whether the engine changes its state for this report, and does not ignore it. */
  public static boolean counts(ReportMessage report) {
    FakeRegions cluster = cluster(momentOf(report));
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    cluster.decider().report(changes, report, cluster.now);
    return !changes.isEmpty();
  }

  /** Returns the first snapshot of the history. */
  public static SnapshotId snapshot() {
    return ((ReportMessage.TargetPrepared) HISTORY.get(0).report()).snapshots().get(0).snapshotId();
  }

  public static SerializedCatalogEntry validCatalog() {
    return HISTORY.stream()
        .map(Moment::report)
        .filter(ReportMessage.ManifestPage.class::isInstance)
        .flatMap(page -> ((ReportMessage.ManifestPage) page).snapshots().stream())
        .findFirst()
        .orElseThrow()
        .catalog();
  }

  public static ReportMessage report(ReportMessage report) {
    ProgressAggregator progress = new ProgressAggregator();
    FakeRegions cluster = cluster(momentOf(report));
    progress.accept(report, cluster.now);
    cluster.report(report);
    goOn(cluster, new LiveAgents(), progress);
    return report;
  }

  /** Prefers the honest report of the same task and type. */
  private static Moment momentOf(ReportMessage report) {
    return HISTORY.stream()
        .filter(moment ->
            report instanceof ReportMessage.AttemptReport given
                && given.head().taskId().equals(moment.report().head().taskId()))
        .max(Comparator.comparing(moment -> moment.report().getClass() == report.getClass()))
        .orElseGet(FuzzedEngine::afterTheCopy);
  }

  private static Moment afterTheCopy() {
    return HISTORY.stream()
        .filter(moment -> moment.report() instanceof ReportMessage.KeyChanged)
        .findFirst()
        .orElseThrow();
  }

  public static AgentMessage agent(AgentMessage message) {
    FakeRegions cluster = cluster(afterTheCopy());
    LiveAgents agents = new LiveAgents();
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    if (message instanceof AgentMessage.AgentRegistered agent) {
      agents.recordRegistration(agent, cluster.now);
      if (cluster.decider().acceptsStore(changes, agent, cluster.now)) {
        cluster.decider().agentRegistered(agent, cluster.now);
      }
    } else if (message instanceof AgentMessage.StoreOffered offer) {
      cluster.decider().storeOffered(changes, offer, cluster.now);
    } else if (message instanceof AgentMessage.IdClaimed claim) {
      agents.answerClaim(claim, cluster.now).ifPresent(StrictJson::bytes);
    } else if (message instanceof AgentMessage.LinksProbed links) {
      cluster.decider().roster().recordProbes(links);
    }
    agents.links().onAgentMessage(message);
    agents.views().onAgentMessage(message, cluster.now);
    cluster.journal.addAll(changes.records().entrySet());
    goOn(cluster, agents, new ProgressAggregator());
    return message;
  }

  /** Empty if the engine refuses the report. */
  public static Optional<String> host(HostReportApi.HostReport report) {
    FakeRegions cluster = cluster(afterTheCopy());
    CommandOutcome outcome =
        cluster.command(FakeRegions.ACME, new ImageVersionCommand.ReportHost(report));
    goOn(cluster, new LiveAgents(), new ProgressAggregator());
    return outcome.subject();
  }

  private static FakeRegions cluster(Moment moment) {
    FakeRegions cluster = new FakeRegions();
    cluster.drawn = 1_000; // The history has used the lower ids.
    new TestStores(cluster).replaceJournal(moment.state());
    cluster.state.regions().forEach(region -> cluster.agents(region, 4, 4));
    cluster.journal.clear();
    return cluster;
  }

  /**
   * No input may break a later decision, the list of problems, or the next start from the journal.
   */
  private static void goOn(FakeRegions cluster, LiveAgents agents, ProgressAggregator progress) {
    cluster.pass(Duration.ZERO);
    progress.sweep(cluster.state, cluster.now);
    RegionReader regions = new RegionReader(agents, progress);
    assertThat(FuzzedProblems.of(cluster.state, regions, cluster.policy.catalog(), cluster.now))
        .allMatch(problem -> TextSanitizer.isPrintable(problem.toString()))
        .allMatch(problem -> problem.message().length() <= Problem.MAX_MESSAGE_LENGTH);
    cluster.pass(Duration.ofHours(1));
    for (Map.Entry<String, Optional<Entity>> record : cluster.journal) {
      record.getValue().ifPresent(FuzzedEngine::requireReadable);
    }
  }

  private static void requireReadable(Entity entity) {
    try {
      assertThat(JournalCodec.decode(JournalCodec.encode(entity))).isPresent();
    } catch (MessageFormatException e) {
      throw new AssertionError("the journal cannot read its own record " + entity.key(), e);
    }
  }
}
