package io.sealift.coordinator.simulation;

import io.sealift.coordinator.TestAgents;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An agent: takes tasks from its region's queue and works them off step by step. It may crash
 * between any two steps, or stop for a while and go on as if nothing had happened.
 */
final class SimulatedAgent {
  private static final int SLOTS = 2;
  private final Cluster cluster;
  private final EventScheduler scheduler;
  final AgentId id;
  final SimulatedRegion region;
  private final Map<CopyJobId, DirectiveMessage.JobDirectives> directives = new LinkedHashMap<>();
  private int controlsRead;
  private int incarnation;
  private final List<Attempt> attempts = new ArrayList<>();
  private boolean up;
  private long stalledUntil;

  SimulatedAgent(Cluster cluster, SimulatedRegion region, int number) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.region = region;
    this.id = new AgentId("agent-" + region.id + "-" + number);
    start();
    scheduler.every(2_000, this::heartbeat);
    scheduler.every(300, this::intake);
  }

  boolean isAwake() {
    return up && stalledUntil <= scheduler.millis();
  }

  private void start() {
    up = true;
    attempts.clear();
    incarnation++;
    directives.clear();
    controlsRead = 0;
    readControls(cluster.controls.size()); // An agent reads the whole topic before it takes tasks.
    heartbeat();
  }

  void crash(long downMillis) {
    if (up) {
      scheduler.note(id + " crashes");
      up = false;
      incarnation++;
      scheduler.after(downMillis, this::start);
    }
  }

  void stall(long forMillis) {
    scheduler.note(id + " stalls for " + forMillis);
    stalledUntil = scheduler.millis() + forMillis;
  }

  void wake() {
    stalledUntil = 0;
  }

  private void heartbeat() {
    if (!isAwake()) {
      return;
    }
    cluster.agentSpeaks(
        TestAgents.agent(id.value(), region.id, SLOTS, SLOTS - attempts.size(), scheduler.now()));
    if (!attempts.isEmpty()) {
      cluster.hint(
          new ReportMessage.AttemptsRunning(
              id, region.id, attempts.stream().map(Attempt::progress).toList()));
    }
  }

  private void readControls(int limit) {
    for (; controlsRead < Math.min(limit, cluster.controls.size()); controlsRead++) {
      DirectiveMessage.JobDirectives ofJob = cluster.controls.get(controlsRead);
      directives.put(ofJob.jobId(), ofJob);
    }
  }

  private void intake() {
    if (!isAwake()) {
      return;
    }
    if (!scheduler.chance(cluster.faulty() ? 60 : 0)) { // Now and then it lags behind.
      readControls(cluster.controls.size());
    }
    if (attempts.size() < SLOTS && !cluster.isKafkaAway()) {
      region
          .tasks
          .take(!cluster.faulty() || !scheduler.chance(3))
          .ifPresent(
              task -> {
                Attempt attempt = new Attempt(task);
                attempts.add(attempt);
                attempt.go(new TaskSteps(cluster, this).of(task));
              });
    }
  }

  TargetDirective.State directive(CopyJobId job) {
    return Optional.ofNullable(directives.get(job))
        .map(ofJob -> ofJob.targets().getOrDefault(region.id, TargetDirective.RUN).state())
        .orElse(TargetDirective.State.RUN);
  }

  /** One step of an attempt. */
  @FunctionalInterface
  interface Step {
    void run(AttemptId attempt) throws SimulatedFailure;
  }

  /** One try at a task. */
  private final class Attempt {
    private final TaskMessage task;
    private final AttemptId attempt = new AttemptId(AttemptId.PREFIX + cluster.ids.next());
    private final int born = incarnation;

    Attempt(TaskMessage task) {
      this.task = task;
    }

    private ReportMessage.RunningAttempt progress() {
      return new ReportMessage.RunningAttempt(task.head(), attempt, 0);
    }

    void go(Iterable<Step> steps) {
      next(steps.iterator(), false);
    }

    private void next(Iterator<Step> steps, boolean justWoken) {
      if (born != incarnation) {
        return; // Crashed: nothing is left but files.
      }
      if (!isAwake()) {
        scheduler.after(stalledUntil - scheduler.millis() + 1, () -> next(steps, true));
        return;
      }
      try {
        if (!justWoken) {
          check(); // A zombie had checked before it fell asleep.
        }
        if (steps.hasNext()) {
          steps.next().run(attempt);
          scheduler.after(scheduler.between(20, 900), () -> next(steps, false));
        } else {
          attempts.remove(this);
        }
      } catch (SimulatedFailure failure) {
        scheduler.note(id + " " + task.head() + " fails: " + failure.code);
        cluster.report(
            new ReportMessage.AttemptFailed(
                task.head(),
                attempt,
                id,
                failure.code,
                new UntrustedText("because " + failure.code)));
        attempts.remove(this);
      }
    }

    private void check() throws SimulatedFailure {
      if (task instanceof TaskMessage.DeleteSnapshots || task instanceof TaskMessage.ChangeKey) {
        return;
      }
      TargetDirective.State wanted = directive(task.head().jobId());
      if (wanted == TargetDirective.State.CANCELLED) {
        throw new SimulatedFailure(FailureCode.CANCELLED);
      }
      if (wanted == TargetDirective.State.PAUSED && !(task instanceof TaskMessage.CommitTarget)) {
        throw new SimulatedFailure(FailureCode.PAUSED);
      }
    }
  }
}
