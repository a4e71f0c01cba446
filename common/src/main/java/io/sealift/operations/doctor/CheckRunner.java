package io.sealift.operations.doctor;

import io.sealift.protocol.message.CheckResult;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the checks of {@code sealift doctor} in parallel, so that the timeouts of several checks on
 * a dead link or disk do not add up. Confined to one thread.
 */
public final class CheckRunner {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final Map<String, Set<String>> ROOT_CAUSES =
      Map.of(
          "ready",
          Set.of("service", "certificate", "name", "port", "packet-size"),
          "certificate",
          Set.of("clock"));

  private record Subject(String check, String name) {}

  private final Map<Subject, Future<List<CheckResult>>> futures = new LinkedHashMap<>();

  /**
   * Starts a check that returns several results, in a background thread. Does nothing if the same
   * check was already started for this subject, such as a directory or server.
   */
  public void startAll(String check, Object subject, Callable<List<CheckResult>> callable) {
    FutureTask<List<CheckResult>> task = new FutureTask<>(callable);
    if (futures.putIfAbsent(new Subject(check, subject.toString()), task) == null) {
      Thread thread = new Thread(task, "check-" + check);
      thread.setDaemon(true);
      thread.start();
    }
  }

  public void start(String check, Object subject, Callable<CheckResult> callable) {
    startAll(check, subject, () -> List.of(callable.call()));
  }

  public void add(CheckResult result) {
    futures.put(
        new Subject(result.check(), result.text().text()),
        CompletableFuture.completedFuture(List.of(result)));
  }

  /**
   * Waits for all checks, and returns their results in the order in which the checks were started,
   * without duplicates.
   */
  public List<CheckResult> results() throws InterruptedException {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    Set<CheckResult> results = new LinkedHashSet<>();
    for (var entry : futures.entrySet()) {
      Subject subject = entry.getKey();
      try {
        results.addAll(
            entry.getValue().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
      } catch (TimeoutException e) {
        entry.getValue().cancel(true);
        results.add(
            CheckResult.failed(
                subject.check(),
                "%s gives no answer in %d seconds".formatted(subject.name(), TIMEOUT.toSeconds()),
                "check the disk, mount or server behind it"));
      } catch (ExecutionException e) {
        results.add(
            resultOfFailure(
                subject.check(), subject.name(), Objects.requireNonNullElse(e.getCause(), e)));
      }
    }
    return withoutConsequences(results);
  }

  /**
   * Changes a failed result to "not checked" if another failed check caused it, so that the user
   * sees only the root cause.
   */
  public static List<CheckResult> withoutConsequences(Collection<CheckResult> results) {
    List<String> failedChecks =
        results.stream().filter(CheckResult::hasFailed).map(CheckResult::check).toList();
    return results.stream()
        .map(result ->
            result.hasFailed()
                    && !Collections.disjoint(
                        failedChecks, ROOT_CAUSES.getOrDefault(result.check(), Set.of()))
                ? CheckResult.notChecked(
                    result.check(), "fix the other failure first: " + result.text().text())
                : result)
        .toList();
  }

  /**
   * Converts the exception that ended a check into a result: "not checked" if the user only needs
   * to run the doctor as root, and otherwise "failed".
   *
   * @param subject the file, directory or server that was being checked
   */
  public static CheckResult resultOfFailure(String check, String subject, Throwable cause) {
    if (cause instanceof AccessDeniedException && EffectiveUser.startedAsRoot()) {
      return CheckResult.failed(
          check,
          "the services may not read " + subject,
          "let the user %s read it".formatted(ServiceUser.NAME));
    }
    return cause instanceof AccessDeniedException
        ? CheckResult.notChecked(
            check, "this user may not read %s; run the doctor as root".formatted(subject))
        : CheckResult.failed(
            check,
            subject
                + ": "
                + (cause instanceof IOException ioException
                    ? Directories.reason(ioException)
                    : cause.getMessage()),
            "correct this, and run the doctor again");
  }
}
