package io.sealift.protocol.api;

import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CopyRequest;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/** The REST routes for jobs, their dry runs, and the operations of agents. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class JobApi {
  public static final ApiRoute<ListFilter, JobsJson> LIST_JOBS =
      ApiRoute.get("/v1/jobs", JobsJson.class);
  public static final ApiRoute<CopyRequest, AcceptedJob> CREATE_JOB =
      ApiRoute.post("/v1/jobs", AcceptedJob.class);

  /**
   * The same endpoint as {@link #CREATE_JOB}, for a request with {@code dryRun}, which returns a
   * plan.
   */
  public static final ApiRoute<CopyRequest, PlannedJob> PLAN_JOB =
      ApiRoute.post(CREATE_JOB.path(), PlannedJob.class);

  public static final ApiRoute<JobWait, JobJson> GET_JOB =
      ApiRoute.get("/v1/jobs/:jobId", JobJson.class);

  /** The route of an event stream, in which each event carries the job's current state. */
  public static final ApiRoute<Empty, JobJson> FOLLOW_JOB =
      ApiRoute.get("/v1/jobs/:jobId/events", JobJson.class);

  public static final ApiRoute<Empty, TimelineJson> SHOW_TIMELINE =
      ApiRoute.get("/v1/jobs/:jobId/timeline", TimelineJson.class);
  public static final ApiRoute<JobControl, JobJson> CANCEL_JOB =
      ApiRoute.post("/v1/jobs/:jobId/cancel", JobJson.class);
  public static final ApiRoute<JobControl, JobJson> PAUSE_JOB =
      ApiRoute.post("/v1/jobs/:jobId/pause", JobJson.class);
  public static final ApiRoute<JobControl, JobJson> RESUME_JOB =
      ApiRoute.post("/v1/jobs/:jobId/resume", JobJson.class);
  public static final ApiRoute<JobControl, JobJson> RETRY_JOB =
      ApiRoute.post("/v1/jobs/:jobId/retry", JobJson.class);
  public static final ApiRoute<JobLimit, JobJson> LIMIT_JOB =
      ApiRoute.post("/v1/jobs/:jobId/limit", JobJson.class);
  public static final ApiRoute<ListFilter, OperationsJson> LIST_OPERATIONS =
      ApiRoute.get("/v1/operations", OperationsJson.class);
  public static final ApiRoute<Empty, OperationJson> GET_OPERATION =
      ApiRoute.get("/v1/operations/:operationId", OperationJson.class);
  public static final ApiRoute<Empty, OperationJson> CANCEL_OPERATION =
      ApiRoute.post("/v1/operations/:operationId/cancel", OperationJson.class);

  /**
   * @param notice says which jobs the list leaves out because of their age
   */
  public record JobsJson(List<JobJson> jobs, int total, Optional<String> notice) {}

  public record AcceptedJob(CopyJobId jobId, List<AcceptedTarget> targets) {}

  public record AcceptedTarget(
      RegionId region,
      Optional<ImageId> imageId,
      List<SnapshotId> snapshotIds,
      Optional<Integer> version,
      boolean present) {}

  public record PlannedJob(boolean dryRun, List<PlannedTarget> targets) {}

  /**
   * @param region the target to change; by default, all targets
   */
  public record JobControl(Optional<RegionId> region) {}

  /**
   * @param maxBytesPerSecond the rate limit for each target; 0 removes it
   * @param priority 0 to 9; higher runs first
   */
  public record JobLimit(Optional<Long> maxBytesPerSecond, Optional<Integer> priority) {}

  /**
   * @param waitMillis 0 to 1000, for long polling: the response waits this long for a running job
   *     to end; by default 0
   */
  public record JobWait(Optional<Integer> waitMillis) {
    private static final int MAX_WAIT_MILLIS = 1_000;

    public JobWait {
      if (waitMillis.filter(millis -> millis < 0 || millis > MAX_WAIT_MILLIS).isPresent()) {
        throw new IllegalArgumentException(
            "waitMillis: must be 0 to 1000, not " + waitMillis.get());
      }
    }
  }

  public record OperationsJson(List<OperationJson> operations, int total) {}

  /**
   * The plan for one target.
   *
   * @param present whether the region has this version under this key, so that nothing is copied
   * @param bytes plain bytes of the blocks that contain data; the most data that the region will
   *     receive
   * @param queuePlace 0 if the target would start at once, 1 if it would be next in its region
   * @param keyId absent for the region's default key
   * @param base the similar image that the copy would use
   * @param estimatedTransferBytes how many bytes the region will probably receive; absent if it
   *     cannot be estimated
   * @param estimatedSeconds duration after the start; absent if it cannot be estimated
   * @param estimatedFullSeconds duration if the region must receive all bytes; absent if it cannot
   *     be estimated
   * @param storeFreeBytes free space in the region's store; absent if no agent runs there
   * @param estimatedAddedBytes the free space that the copy needs there; it can need more if the
   *     region has another older version than the source had
   * @param keyCheck absent if the key was not tried
   * @param problem the problem to fix before the target can be created
   * @param route the regions that the bytes pass, up to this one
   * @param waitingReason why the copy would not start at once: its hub, an outage, or the bandwidth
   *     calendar
   */
  @RecordBuilder
  public record PlannedTarget(
      RegionId region,
      boolean present,
      long bytes,
      int queuePlace,
      Optional<KeyReference> keyId,
      Optional<String> keyName,
      Optional<BaseJson> base,
      Optional<Long> estimatedTransferBytes,
      Optional<Long> estimatedSeconds,
      Optional<Long> estimatedFullSeconds,
      Optional<Long> storeFreeBytes,
      Optional<Long> estimatedAddedBytes,
      Optional<KeyCheck> keyCheck,
      Optional<TargetProblem> problem,
      List<RegionId> route,
      Optional<String> waitingReason)
      implements JobApiPlannedTargetBuilder.With {
    /** Returns the plan for a region that needs no copy. */
    public static PlannedTarget present(RegionId region, String keyName) {
      return JobApiPlannedTargetBuilder.builder()
          .region(region)
          .present(true)
          .keyName(Optional.of(keyName))
          .estimatedTransferBytes(Optional.of(0L))
          .route(List.of())
          .build();
    }

    public PlannedTarget withKeyCheckResult(KeyCheck check, Optional<TargetProblem> targetProblem) {
      return withKeyCheck(Optional.of(check)).withProblem(targetProblem);
    }
  }

  /** The result of a dry run's test whether the target region can encrypt with the chosen key. */
  public enum KeyCheck {
    /** The key service wrapped and unwrapped a data key. */
    WORKS,
    /** The key service refused to use the key. The target's {@code problem} field says why. */
    REFUSED,
    /**
     * The key was not tested, because no agent of the region answered in time, or an upgrade is
     * needed first.
     */
    UNANSWERED
  }

  /**
   * Why a target cannot be created.
   *
   * @param field the field of the request that causes the problem
   * @param code the code of a refusal, or of a target's failure
   * @param reason a more specific cause, for some codes
   */
  public record TargetProblem(String field, String code, String message, Optional<String> reason) {
    public TargetProblem(String field, String code, String message) {
      this(field, code, message, Optional.empty());
    }

    public static TargetProblem of(Refusal refusal) {
      return new TargetProblem(
          refusal.field(), refusal.code().name(), refusal.text(), refusal.reason().publishedName());
    }
  }

  private JobApi() {}
}
