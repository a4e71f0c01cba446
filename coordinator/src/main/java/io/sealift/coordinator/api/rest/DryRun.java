package io.sealift.coordinator.api.rest;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.api.Refusal;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.copy.AccountId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.CopyRequest;
import java.util.List;
import java.util.Optional;

/** Checks a copy request without changing anything. */
@FunctionalInterface
public interface DryRun {
  /** Checks the request. Runs inside a read of the view, so it must be fast. */
  Verdict check(ClusterState state, AccountId account, CopyRequest request);

  /** The result of the check. */
  sealed interface Verdict {
    /** The request would be accepted, but not for targets with a problem. */
    record Accepted(List<PlannedTarget> targets) implements Verdict {
      public Accepted {
        targets = List.copyOf(targets);
      }
    }

    /** The request would be refused. */
    record Refused(Refusal refusal) implements Verdict {}
  }

  /**
   * The plan for one target.
   *
   * @param present whether the region has this version under this key, so that nothing is copied
   * @param bytes plain bytes of the blocks that contain data; the most data that the region will
   *     receive
   * @param queuePlace 0 if the target would start at once, 1 if it would be next in its region
   * @param mode absent if the target would be refused
   * @param keyId absent for the region's default key
   * @param baseId the older version in the region: an image or, for the copy of a snapshot, a
   *     snapshot. Its equal blocks are not transferred
   * @param estimatedTransferBytes how many bytes the region will probably receive; absent if it
   *     cannot be estimated
   * @param estimatedSeconds duration after the start; absent if it cannot be estimated
   * @param estimatedFullSeconds duration if the region must receive all bytes; absent if it cannot
   *     be estimated
   * @param storeFreeBytes free space in the region's store; absent if no agent runs there
   * @param keyCheck absent if the key was not tried
   * @param problem the problem to fix before the target can be created
   * @param route the regions that the bytes pass, up to this one
   * @param waitingReason why the copy would not start at once: its hub, an outage, or the bandwidth
   *     calendar
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  record PlannedTarget(
      RegionId region,
      boolean present,
      long bytes,
      int queuePlace,
      Optional<CopyMode> mode,
      Optional<KeyReference> keyId,
      Optional<String> keyName,
      Optional<String> baseId,
      Optional<Long> estimatedTransferBytes,
      Optional<Long> estimatedSeconds,
      Optional<Long> estimatedFullSeconds,
      Optional<Long> storeFreeBytes,
      Optional<KeyCheck> keyCheck,
      Optional<Problem> problem,
      List<RegionId> route,
      Optional<String> waitingReason) {
    /** Returns the plan for a region that needs no copy. */
    public static PlannedTarget present(RegionId region, String keyName) {
      return new PlannedTarget(
          region,
          true,
          0,
          0,
          Optional.empty(),
          Optional.empty(),
          Optional.of(keyName),
          Optional.empty(),
          Optional.of(0L),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty());
    }

    PlannedTarget with(KeyCheck check, Optional<Problem> found) {
      return new PlannedTarget(
          region,
          present,
          bytes,
          queuePlace,
          mode,
          keyId,
          keyName,
          baseId,
          estimatedTransferBytes,
          estimatedSeconds,
          estimatedFullSeconds,
          storeFreeBytes,
          Optional.of(check),
          found,
          route,
          waitingReason);
    }
  }

  /** The result of trying a target's key in its region. */
  enum KeyCheck {
    /** The key service wrapped and unwrapped a data key. */
    WORKS,
    /** The key service refused the key. The problem contains the reason. */
    REFUSED,
    /** No agent of the region answered in time. */
    UNANSWERED
  }

  /**
   * Why a target cannot be created.
   *
   * @param field the field of the request that causes the problem
   * @param code the code of a refusal, or of a target's failure
   * @param reason narrows some codes, as in an error
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  record Problem(String field, String code, String message, Optional<String> reason) {
    public Problem(String field, String code, String message) {
      this(field, code, message, Optional.empty());
    }

    public static Problem of(Refusal refusal) {
      return new Problem(
          refusal.field(), refusal.code().name(), refusal.text(), refusal.reason().publishedName());
    }
  }
}
