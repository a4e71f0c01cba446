package io.sealift.coordinator.api.rest;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.JobApi.KeyCheck;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobApi.TargetProblem;
import io.sealift.protocol.message.KeyTestRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * For a dry run of a copy, asks the agents of all target regions in parallel whether the chosen
 * encryption keys work.
 */
public record DryRunKeyChecks(DryRunKeyChecks.KeyChecker keyChecker) {
  /**
   * Asks one of a region's agents to test an encryption key. The answer is empty if the key works,
   * or else the reason.
   */
  @FunctionalInterface
  public interface KeyChecker {
    CompletionStage<Optional<FailureCode>> checkKey(
        RegionId region, KeyTestRequest request, TraceParent trace);
  }

  /**
   * Tests each target's encryption key, and returns the targets with the results added. Skips
   * targets that already have a problem or need no copy.
   */
  CompletionStage<List<PlannedTarget>> checkKeys(
      AccountId account, TraceParent trace, List<PlannedTarget> targets) {
    List<CompletableFuture<PlannedTarget>> checks = new ArrayList<>();
    for (int i = 0; i < targets.size(); i++) {
      PlannedTarget target = targets.get(i);
      String field = "targets[" + i + "].keyId";
      checks.add(
          target.problem().isPresent() || target.present()
              ? completedFuture(target)
              : checkKeys(account, trace, target, field).toCompletableFuture());
    }
    return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new))
        .thenApply(ignored -> checks.stream().map(CompletableFuture::join).toList());
  }

  private CompletionStage<PlannedTarget> checkKeys(
      AccountId account, TraceParent trace, PlannedTarget target, String field) {
    KeyReference key = target.keyId().orElse(KeyReference.DEFAULT);
    return keyChecker
        .checkKey(target.region(), new KeyTestRequest(account, key), trace)
        .thenApply(refusal -> withCheckResult(target, field, refusal));
  }

  private static PlannedTarget withCheckResult(
      PlannedTarget target, String field, Optional<FailureCode> refusal) {
    if (refusal.isEmpty()) {
      return target.withKeyCheckResult(KeyCheck.WORKS, Optional.empty());
    }
    if (refusal.get() == FailureCode.NO_AGENT) {
      // A missing agent is no error, because the real copy would wait for the agent.
      return target.withKeyCheckResult(KeyCheck.UNANSWERED, Optional.empty());
    }
    return target.withKeyCheckResult(
        KeyCheck.REFUSED,
        Optional.of(
            new TargetProblem(
                field,
                refusal.get().name(),
                "the key service of %s refused the key".formatted(target.region()))));
  }
}
