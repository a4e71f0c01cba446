package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One run: users work while the plan's faults come and go, then all is checked. */
final class FaultRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration LOOK = Duration.ofMillis(200);
  private static final Duration JOBS_LOOK = Duration.ofSeconds(1);

  // Coordinators ask for the space on the brokers' disks every five seconds.
  private static final Duration ROOM_IS_SEEN = Duration.ofSeconds(7);

  private final FaultPlan plan;
  private final FaultyCluster cluster;
  private final Path work;
  private final RunLog log;
  private final Set<String> explained = new TreeSet<>();
  private final List<Repair> repairs = new ArrayList<>();
  private volatile boolean quiet;

  FaultRun(FaultPlan plan, FaultyCluster cluster, Path work, RunLog log) {
    this.plan = plan;
    this.cluster = cluster;
    this.work = work;
    this.log = log;
  }

  /** Runs the plan. Problems are in the log afterwards. */
  @SuppressWarnings("checkstyle:IllegalCatch") // The log reports any failure.
  void run() throws InterruptedException {
    ScheduledExecutorService watches = Executors.newScheduledThreadPool(3);
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      cluster.start();
      watch(watches, LOOK, cluster::supervise);
      cluster.awaitReady();
      JobMonitor jobs = new JobMonitor(log);
      watch(
          watches,
          JOBS_LOOK,
          () -> jobs.look(cluster.terminal().get("/v1/jobs").path("jobs"), cluster.restores()));
      watch(watches, JOBS_LOOK, () -> cluster.images().look(cluster.terminal()));
      List<User> users = users();
      List<Future<?>> work = new ArrayList<>();
      users.forEach(user -> work.add(threads.submit(user)));
      for (FaultPlan.Step step : plan.steps()) {
        play(step);
      }
      cluster.awaitReady();
      repairs.forEach(Repair::verify);
      log.pause(ROOM_IS_SEEN);
      new Operator(cluster)
          .await(
              "no image is damaged",
              () -> assertThat(cluster.images().look(cluster.terminal())).isFalse());
      quiet = true;
      for (Future<?> user : work) {
        await(user);
      }
      log.note("every user has its copies");
      new FinalCheck(cluster, users, log).run(explained);
      cluster.stop();
      log.note("every process has stopped");
    } catch (ExecutionException e) {
      log.problem(String.valueOf(e.getCause()));
    } catch (IOException | RuntimeException | AssertionError e) {
      log.problem(e.toString());
    } finally {
      watches.shutdownNow();
      threads.shutdownNow();
    }
  }

  private List<User> users() throws IOException {
    SplittableRandom random = new SplittableRandom(plan.seed());
    Path files = Files.createDirectories(work.resolve("files"));
    List<User> users = new ArrayList<>();
    for (int number = 1; number <= plan.users(); number++) {
      users.add(new User("user" + number, random.split(), files, cluster, () -> quiet, log));
    }
    users.forEach(user -> user.disks().forEach(cluster.images()::holds));
    return users;
  }

  /** Waits for a user, as long as commands are done. */
  private void await(Future<?> user) throws ExecutionException, InterruptedException {
    int done = -1;
    long deadline = 0;
    while (!user.isDone()) {
      if (done != cluster.clients().done()) {
        done = cluster.clients().done();
        deadline = System.nanoTime() + TIMEOUT.toNanos();
      } else if (System.nanoTime() > deadline) {
        throw new AssertionError("no command of a user was done for " + TIMEOUT);
      }
      // A process may notice only now that its store was missing.
      cluster.followAdvice();
      log.pause(LOOK);
    }
    user.get();
  }

  private void play(FaultPlan.Step step) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (cluster.clients().done() < step.commands() && log.problems().isEmpty()) {
      log.pause(LOOK);
      cluster.followAdvice();
      if (System.nanoTime() > deadline) {
        log.problem("no command of a user was done for " + TIMEOUT);
      }
    }
    log.pause(step.pause());
    log.fault("begins: " + step.fault());
    step.fault().explains().forEach(code -> explained.add(code.name()));
    Repair repair = step.fault().inject(cluster, new SplittableRandom(step.seed()));
    log.pause(step.hold());
    for (FaultPlan.Step other : step.meanwhile()) {
      play(other);
    }
    repair.repair();
    repairs.add(repair);
    log.fault("is over: " + step.fault());
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // A failure must not end the watch.
  private void watch(ScheduledExecutorService threads, Duration interval, Runnable look) {
    Future<?> _ =
        threads.scheduleWithFixedDelay(
            () -> {
              try {
                look.run();
              } catch (RuntimeException | AssertionError e) {
                log.note("a look failed: " + e.getMessage());
              }
            },
            0,
            interval.toMillis(),
            TimeUnit.MILLISECONDS);
  }
}
