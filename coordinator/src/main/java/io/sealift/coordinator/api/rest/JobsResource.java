package io.sealift.coordinator.api.rest;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Response.Event;
import io.sealift.coordinator.api.http.Response.Position;
import io.sealift.coordinator.api.http.RouteHandler;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.Action;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.JobJson;
import io.sealift.coordinator.view.JobLookup;
import io.sealift.coordinator.view.JobQuery;
import io.sealift.coordinator.view.JobReader;
import io.sealift.coordinator.view.ListPage;
import io.sealift.coordinator.view.OperationWatch;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.ImageId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CopyRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/jobs}. */
public record JobsResource(
    ClusterView view,
    OperationWatch ends,
    JobLookup jobs,
    Commands commands,
    DryRun dryRun,
    KeyTrials keyTrials) {
  private static final String ID = "jobId";

  private record JobsJson(List<JobJson> jobs, int total) {}

  private record AcceptedJob(CopyJobId jobId, List<AcceptedTarget> targets) {}

  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  private record AcceptedTarget(
      RegionId region,
      Optional<ImageId> imageId,
      List<SnapshotId> snapshotIds,
      Optional<Integer> version,
      boolean present) {}

  private record PlannedJob(boolean dryRun, List<DryRun.PlannedTarget> targets) {}

  /**
   * @param region the target to change; by default, all targets
   */
  private record JobControl(Optional<RegionId> region) {}

  /**
   * @param maxBytesPerSecond the rate limit for each target; 0 removes it
   * @param priority 0 to 9; higher runs first
   */
  private record JobLimit(Optional<Long> maxBytesPerSecond, Optional<Integer> priority) {}

  /**
   * @param waitMillis 0 to 1000; the longest wait for the end of a running job
   */
  record JobWait(Optional<Integer> waitMillis) {
    private static final int MOST = 1_000;

    JobWait {
      if (waitMillis.filter(millis -> millis < 0 || millis > MOST).isPresent()) {
        throw new IllegalArgumentException(
            "waitMillis: must be 0 to 1000, not " + waitMillis.get());
      }
    }
  }

  public void addTo(Routes routes) {
    routes
        .get("/v1/jobs", this::listJobs, JobQuery.class)
        .post("/v1/jobs", this::createJob)
        .getLater("/v1/jobs/:jobId", this::getJob, JobWait.class)
        .get("/v1/jobs/:jobId/events", this::followJob)
        .get("/v1/jobs/:jobId/timeline", this::showTimeline)
        .post("/v1/jobs/:jobId/cancel", controlJob(Action.CANCEL))
        .post("/v1/jobs/:jobId/pause", controlJob(Action.PAUSE))
        .post("/v1/jobs/:jobId/resume", controlJob(Action.RESUME))
        .post("/v1/jobs/:jobId/retry", controlJob(Action.RETRY))
        .post("/v1/jobs/:jobId/limit", this::limitJob);
  }

  /** Returns the account's jobs. The newest is first, or the one that was archived last. */
  private Response listJobs(Call call) {
    JobQuery query = call.query(JobQuery.class);
    Optional<AccountId> owner = query.owner(call.account());
    call.requireSightOf(view, owner);
    ListPage.Part<JobJson> found = jobs.jobs(owner.orElse(call.account()), query);
    return Response.ok(new JobsJson(found.shown(), found.total()));
  }

  private CompletionStage<Response> getJob(Call call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    int waitMillis = call.query(JobWait.class).waitMillis().orElse(0);
    AccountId owner = owner(call, id);
    JobJson job = job(owner, id);
    if (waitMillis == 0 || job.state() != CopyJob.State.RUNNING) {
      return CompletableFuture.completedFuture(Response.ok(job));
    }
    return ends.jobEnded(id, Duration.ofMillis(waitMillis))
        .thenApplyAsync(ended -> Response.ok(job(owner, id)), commands.workers());
  }

  /** Returns the history of a job's targets. */
  private Response showTimeline(Call call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    return jobs.timeline(owner(call, id), id)
        .map(Response::ok)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  /** Copies an image or a snapshot to one or more regions, or answers 200 to a dry run. */
  private CompletionStage<Response> createJob(Call call) {
    CopyRequest request = call.body(CopyRequest.class);
    if (request.dryRun().orElse(false)) {
      return keyTrials
          .tried(call.account(), call.trace(), planned(call.account(), request))
          .thenApply(targets -> Response.ok(new PlannedJob(true, targets)));
    }
    return commands.send(
        call,
        new Command.SubmitCopy(request),
        job -> Response.accepted(accepted(call.account(), new CopyJobId(job))));
  }

  private List<DryRun.PlannedTarget> planned(AccountId account, CopyRequest request) {
    DryRun.Verdict verdict = view.read(state -> dryRun.check(state, account, request));
    if (verdict instanceof DryRun.Verdict.Refused refused) {
      throw new RefusedException(refused.refusal());
    }
    return ((DryRun.Verdict.Accepted) verdict).targets();
  }

  private AcceptedJob accepted(AccountId account, CopyJobId id) {
    return view.read(
        state ->
            JobReader.find(state, account, id)
                .map(job -> state.targets(job).stream().map(target -> accepted(state, target)))
                .map(targets -> new AcceptedJob(id, targets.toList()))
                .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id)));
  }

  private static AcceptedTarget accepted(ClusterState state, TargetCopy target) {
    Optional<Image> image = target.imageId().flatMap(state::image);
    return new AcceptedTarget(
        target.region(),
        target.imageId(),
        target.snapshots(),
        image.map(found -> found.version().number()),
        image.filter(found -> !found.jobId().equals(target.jobId())).isPresent());
  }

  private RouteHandler controlJob(Action action) {
    return call -> {
      CopyJobId id = call.id(ID, CopyJobId::new);
      Optional<RegionId> region = call.body(JobControl.class).region();
      if (action != Action.CANCEL) {
        requireOwn(call, id);
      }
      AccountId owner = action == Action.CANCEL ? owner(call, id) : call.account();
      return commands.send(
          call,
          owner.equals(call.account())
              ? new Command.ControlJob(id, region, action)
              : new Command.CancelAnyJob(id, region),
          subject -> Response.ok(job(owner, new CopyJobId(subject))));
    };
  }

  /** Changes a job's rate limit, its priority or both. */
  private CompletionStage<Response> limitJob(Call call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    requireOwn(call, id);
    JobLimit limits = call.body(JobLimit.class);
    if (limits.maxBytesPerSecond().isEmpty() && limits.priority().isEmpty()) {
      throw RefusedException.invalid("body", "needs maxBytesPerSecond or priority");
    }
    return commands.send(
        call,
        new Command.LimitJob(id, limits.maxBytesPerSecond(), limits.priority()),
        subject -> Response.ok(job(call.account(), id)));
  }

  /**
   * Sends the job at each change, and at least once a second. The stream ends after the event in
   * which the job has ended.
   */
  private Response followJob(Call call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    JobJson first = job(owner(call, id), id);
    return new Response.Events(
        call.account(), () -> jobs.job(first.account(), first.jobId()).map(JobsResource::event));
  }

  private static Event event(JobJson job) {
    return new Event(
        "job", job, job.state() == CopyJob.State.RUNNING ? Position.ONGOING : Position.LAST);
  }

  private JobJson job(AccountId account, CopyJobId id) {
    return jobs.job(account, id)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  /**
   * Returns the account in which to look for the job. Only for an administrator, it may be another
   * one.
   */
  private AccountId owner(Call call, CopyJobId id) {
    if (view.read(state -> state.operation(id))
        .filter(operation -> operation.account().equals(call.account()))
        .isPresent()) {
      throw RefusedException.notFound(ID, id + " is an operation, not a job")
          .remedy("see", "operation list");
    }
    AccountId owner =
        call.isAdministrator()
            ? view.read(state -> state.job(id).map(CopyJob::account)).orElse(call.account())
            : call.account();
    call.requireSightOf(view, Optional.of(owner));
    return owner;
  }

  private void requireOwn(Call call, CopyJobId id) {
    AccountId owner = owner(call, id);
    if (!owner.equals(call.account())) {
      throw RefusedException.notPermitted(
          ID,
          "job %s belongs to account %s; an administrator can only cancel it".formatted(id, owner));
    }
  }
}
