package io.sealift.coordinator.api;

import io.sealift.coordinator.account.NonceLog;
import io.sealift.coordinator.engine.EngineUnavailableException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Has one order of claims, in which other coordinators may have been before. */
public final class FakeNonceLog implements NonceLog {
  // The real log, too, answers later and on its own thread.
  private static final Executor ANSWERS =
      CompletableFuture.delayedExecutor(
          5, TimeUnit.MILLISECONDS, answer -> new Thread(answer, "nonce-log").start());

  private final List<String> told = new CopyOnWriteArrayList<>();
  private final Set<String> claimed = new HashSet<>();
  private volatile boolean isSilent;

  /** Whether anything is heard of claims. */
  public void silent(boolean silent) {
    isSilent = silent;
  }

  /** Another coordinator was first. */
  public synchronized void claimedElsewhere(String nonce) {
    claimed.add(nonce);
  }

  public List<String> told() {
    return List.copyOf(told);
  }

  private synchronized boolean isFirst(String nonce) {
    return claimed.add(nonce);
  }

  @Override
  public void announce(String accessKeyId, String nonce, Instant expires) {
    told.add(nonce);
  }

  @Override
  public synchronized CompletionStage<Boolean> claim(
      String accessKeyId, String nonce, Instant expires) {
    return isSilent
        ? CompletableFuture.failedFuture(new EngineUnavailableException("nothing was heard"))
        : CompletableFuture.supplyAsync(() -> isFirst(nonce), ANSWERS);
  }
}
