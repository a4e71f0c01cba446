package io.sealift.coordinator.simulation;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.EngineClock;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.batch.RefusedRequest;
import io.sealift.coordinator.decision.message.JobDirectiveFactory;
import io.sealift.coordinator.decision.message.TaskMessageFactory;
import io.sealift.coordinator.decision.message.TaskTicketIssuer;
import io.sealift.coordinator.engine.Journal;
import io.sealift.coordinator.engine.MemoryJournal;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A coordinator's engine. It may believe that it owns the engine when it does no more. */
final class SimulatedCoordinator {
  private static final RefusedRequest.RecordPosition SENT =
      new RefusedRequest.RecordPosition(0, 7, Optional.empty());

  private final Cluster cluster;
  private final EventScheduler scheduler;
  private final String name;
  private boolean up = true;
  private long stalledUntil;
  private int decisions;
  private long clockErrorMillis;
  private @Nullable Ownership ownership;
  private MemoryJournal.@Nullable Follower follower;

  SimulatedCoordinator(Cluster cluster, String name) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.name = name;
    scheduler.every(200, this::step);
  }

  /** The result of a claim, and the coordinator's memory until it loses the engine. */
  private static final class Ownership {
    final Journal.ClaimResult claimed;
    final EngineDecider decider;
    final EngineClock time;
    Offsets offsets;

    Ownership(
        Journal.ClaimResult claimed, EngineDecider decider, EngineClock time, Offsets offsets) {
      this.claimed = claimed;
      this.decider = decider;
      this.time = time;
      this.offsets = offsets;
    }
  }

  /** How far the inputs are decided; committed with the journal's records. */
  record Offsets(int commands, int reports) {}

  boolean isUp() {
    return up && stalledUntil <= scheduler.millis();
  }

  boolean owns() {
    return isUp() && ownership != null && !cluster.journal.isFenced(ownership.claimed.generation());
  }

  /** What this owner has before it, not read again but changed step by step. */
  Optional<ClusterState> ownState() {
    return owns()
        ? Optional.ofNullable(ownership).map(held -> held.claimed.state())
        : Optional.empty();
  }

  void crash(long downMillis) {
    scheduler.note(name + " crashes");
    up = false;
    ownership = null;
    follower = null;
    scheduler.after(downMillis, () -> up = true);
  }

  void stall(long forMillis) {
    scheduler.note(name + " stalls for " + forMillis);
    stalledUntil = scheduler.millis() + forMillis;
  }

  void wake() {
    stalledUntil = 0;
  }

  /** Sets the wall clock, which is wrong from now on. */
  void setClock(long errorMillis) {
    scheduler.note(name + "'s clock is wrong by " + errorMillis);
    clockErrorMillis = errorMillis;
  }

  private Instant wallClock() {
    return scheduler.now().plusMillis(clockErrorMillis);
  }

  private Instant time(Ownership held) {
    return held.time.at(nanos(), !cluster.isKafkaAway());
  }

  private long nanos() {
    return TimeUnit.MILLISECONDS.toNanos(scheduler.millis());
  }

  void hear(AgentMessage.AgentRegistered agent) {
    if (isUp() && ownership != null) {
      ownership.decider.agentRegistered(agent, time(ownership));
    }
  }

  void claim() {
    MemoryJournal.Follower followed = follower == null ? start() : follower;
    follower = followed;
    Journal.ClaimResult claimed = cluster.journal.claim(name, wallClock(), followed);
    scheduler.note(name + " claims " + claimed.generation().number());
    cluster.model.audit.requireSame(claimed.state());
    ownership =
        new Ownership(
            claimed,
            new EngineDecider(cluster.policy, cluster.ids, TestSigner.SIGNER.verifier()),
            EngineClock.after(claimed.state(), wallClock(), nanos()),
            cluster.committed);
    List<CopyJobId> running =
        claimed.state().all(CopyJob.class, CopyJob.KIND).stream()
            .filter(job -> job.state() == JobState.RUNNING)
            .map(CopyJob::jobId)
            .toList();
    cluster.controls.addAll(
        directives(ownership, new BatchChanges(claimed.state(), time(ownership)), running));
  }

  private MemoryJournal.Follower start() {
    MemoryJournal.Reading reading =
        scheduler.chance(10)
            ? MemoryJournal.Reading.COMPACTED_BYTES
            : scheduler.pick(List.of(MemoryJournal.Reading.FULL, MemoryJournal.Reading.COMPACTED));
    scheduler.note(name + " reads the journal " + reading);
    return cluster.journal.follow(reading);
  }

  private void step() {
    Ownership held = ownership;
    if (held == null || !isUp()) {
      return;
    }
    Instant now = wallClock();
    BatchChanges changes = new BatchChanges(held.claimed.state(), time(held));
    held.decider.ownershipClaimed(changes, now);
    held.offsets = decideInputs(held, changes, now);
    held.decider
        .due(changes, now, subject -> false)
        .forEach(decision -> decide(changes, Optional.empty(), decision.work()));
    List<TaskMessage> tasks = tasks(held, changes, now);
    List<DirectiveMessage.JobDirectives> directives =
        directives(held, changes, new TreeSet<>(changes.directedJobs()));
    if (!changes.isEmpty()) {
      append(held, changes, tasks, directives);
    }
  }

  private Offsets decideInputs(Ownership held, BatchChanges changes, Instant now) {
    int most = cluster.size.inputs();
    int limit = cluster.faulty() ? scheduler.between(0, most) : Math.max(most, 100);
    int commands = held.offsets.commands();
    int reports = held.offsets.reports();
    for (; limit > 0 && commands < cluster.commands.size(); limit--) {
      Cluster.Input input = cluster.commands.get(commands++);
      Optional<Command> command =
          input instanceof Cluster.FromApi api
              ? Optional.of(api.message().command())
              : Optional.empty();
      decide(changes, command, () -> decide(held, changes, input, now));
    }
    for (; limit > 0 && reports < cluster.reports.size(); limit--) {
      ReportMessage report = cluster.reports.get(reports++);
      decide(changes, Optional.empty(), () -> held.decider.report(changes, report, now));
    }
    return new Offsets(commands, reports);
  }

  /** Some decisions are undone and made again, which must change nothing. */
  private void decide(BatchChanges changes, Optional<Command> command, Runnable decision) {
    BatchChanges.Savepoint before = changes.savepoint();
    cluster.decisionCheck.around(changes, command, wallClock(), decision);
    if (++decisions % 3 == 0) {
      changes.undo(before);
      decision.run();
    }
  }

  private static void decide(
      Ownership held, BatchChanges changes, Cluster.Input input, Instant now) {
    if (input instanceof Cluster.FromApi api) {
      CommandMessage message = api.message();
      held.decider.command(changes, message, now);
    } else if (input instanceof Cluster.FromKafka kafka) {
      held.decider.request(changes, kafka.account(), kafka.request(), SENT, now);
    }
  }

  private List<TaskMessage> tasks(Ownership held, BatchChanges changes, Instant now) {
    TaskTicketIssuer tickets =
        new TaskTicketIssuer(ticket -> "ticket", now, EnginePolicy.TICKET_VALIDITY);
    TaskMessageFactory writer =
        new TaskMessageFactory(held.claimed.state(), tickets, TestSigner.SIGNER);
    List<TaskMessage> messages = new ArrayList<>();
    for (AgentTask task : changes.tasks()) {
      writer.of(task).ifPresent(messages::add);
    }
    return messages;
  }

  private List<DirectiveMessage.JobDirectives> directives(
      Ownership held, BatchChanges changes, Iterable<CopyJobId> jobs) {
    List<DirectiveMessage.JobDirectives> directives = new ArrayList<>();
    for (CopyJobId job : jobs) {
      Optional<DirectiveMessage.JobDirectives> directive =
          JobDirectiveFactory.of(changes.state(), job, held.decider.roster(), changes.time());
      directive.ifPresent(directives::add);
    }
    return directives;
  }

  /**
   * A batch is all or nothing: records, messages and offsets. Which of the two, its writer may
   * never learn.
   */
  private void append(
      Ownership held,
      BatchChanges changes,
      List<TaskMessage> tasks,
      List<DirectiveMessage.JobDirectives> directives) {
    if (cluster.isKafkaAway()) {
      scheduler.note(name + " cannot append");
      lose(changes);
      return;
    }
    if (cluster.journal.isFenced(held.claimed.generation())) {
      if (scheduler.chance(50)) {
        cluster.journal.land(held.claimed.generation(), changes.records());
      }
      scheduler.note(name + " finds itself deposed");
      lose(changes);
      return;
    }
    boolean fails = cluster.faulty() && scheduler.chance(1);
    if (!fails || scheduler.chance(50)) {
      cluster.model.expect(changes.events());
      cluster.journal.land(held.claimed.generation(), changes.records());
      cluster.committed = held.offsets;
      cluster.controls.addAll(directives);
      follow(tasks);
    }
    if (fails) {
      scheduler.note(name + " does not know what became of its append");
      lose(changes);
    }
  }

  /** It goes on following the journal, which may or may not hold the changes. */
  private void lose(BatchChanges changes) {
    changes.undo(BatchChanges.Savepoint.START);
    ownership = null;
  }

  /** Tasks follow their batch: a crash may come between, or a sleep from which a zombie wakes. */
  private void follow(List<TaskMessage> tasks) {
    boolean interrupted = !tasks.isEmpty() && cluster.faulty() && scheduler.chance(3);
    if (!interrupted) {
      publish(tasks);
      return;
    }
    int millis = scheduler.between(300, 12_000);
    scheduler.note(name + " holds its tasks back");
    if (scheduler.chance(70)) {
      crash(millis);
    } else {
      stall(millis);
      scheduler.after(millis, () -> publish(tasks));
    }
  }

  private void publish(List<TaskMessage> tasks) {
    tasks.forEach(task -> cluster.region(task.head().region()).tasks.publish(task));
  }
}
