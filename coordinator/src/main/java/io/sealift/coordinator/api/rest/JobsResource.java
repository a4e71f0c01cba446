package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.Action;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.Response.Event;
import io.sealift.coordinator.http.Response.StreamPosition;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.RouteHandler;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.account.CopyKeyRestrictions;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.query.JobLookup;
import io.sealift.coordinator.query.JobQuery;
import io.sealift.coordinator.query.JobReader;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.BaseJson;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.AcceptedJob;
import io.sealift.protocol.api.JobApi.AcceptedTarget;
import io.sealift.protocol.api.JobApi.JobControl;
import io.sealift.protocol.api.JobApi.JobLimit;
import io.sealift.protocol.api.JobApi.JobWait;
import io.sealift.protocol.api.JobApi.JobsJson;
import io.sealift.protocol.api.JobApi.PlannedJob;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** The REST endpoints under {@code /v1/jobs}, which create, show and control jobs. */
public record JobsResource(
    CompletionWaiter waiter, JobLookup jobs, CopyDryRunChecker dryRun, DryRunKeyChecks keyChecks) {
  private static final String ID = "jobId";

  public void addTo(Routes routes) {
    routes
        .get(JobApi.LIST_JOBS, this::listJobs, JobQuery.class)
        .change(JobApi.CREATE_JOB, this::createJob)
        .getAsync(JobApi.GET_JOB, this::getJob, JobWait.class)
        .get(JobApi.FOLLOW_JOB, this::followJob)
        .get(JobApi.SHOW_TIMELINE, this::showTimeline)
        .change(JobApi.CANCEL_JOB, controlJob(Action.CANCEL))
        .change(JobApi.PAUSE_JOB, controlJob(Action.PAUSE))
        .change(JobApi.RESUME_JOB, controlJob(Action.RESUME))
        .change(JobApi.RETRY_JOB, controlJob(Action.RETRY))
        .change(JobApi.LIMIT_JOB, this::limitJob);
  }

  /**
   * Returns the account's jobs, the newest first. Archived jobs are ordered by the time of
   * archiving.
   */
  private Response listJobs(RestCall call) {
    JobQuery query = call.query(JobQuery.class);
    call.requireListAccess(query.allAccounts());
    PageRequest.Slice<JobJson> page = jobs.jobs(call.account(), query);
    return Response.ok(
        new JobsJson(page.items(), page.total(), jobs.notice(call.account(), query)));
  }

  private CompletionStage<Response> getJob(RestCall call) {
    CopyJobId id = jobId(call);
    int waitMillis = call.query(JobWait.class).waitMillis().orElse(0);
    JobJson job = requireJob(call, id);
    if (waitMillis == 0 || job.state() != JobState.RUNNING) {
      return CompletableFuture.completedFuture(Response.ok(job));
    }
    return waiter
        .jobEnded(id, Duration.ofMillis(waitMillis))
        .thenApplyAsync(ended -> Response.ok(requireJob(call, id)), call.services().workers());
  }

  /** Returns the history of a job's targets. */
  private Response showTimeline(RestCall call) {
    CopyJobId id = jobId(call);
    return jobs.timeline(call.account(), id)
        .map(Response::ok)
        .orElseThrow(() -> jobNotFound(call, id));
  }

  /**
   * Copies an image or a snapshot to one or more regions. A dry run only checks the request, and
   * returns status 200.
   */
  private CompletionStage<Response> createJob(RestCall call) {
    CopyRequest request = call.body(CopyRequest.class);
    if (request.dryRun().orElse(false)) {
      List<PlannedTarget> planned =
          call.read(state -> {
            CopyKeyRestrictions.requireCommand(
                state, call.identity().accessKeyId(), new Command.SubmitCopy(request));
            return dryRun.check(state, call.account(), request).stream()
                .map(target ->
                    target.withBase(
                        target.base().filter(base -> isInScope(state, call.identity(), base))))
                .toList();
          });
      return listConsequences(call, request, planned)
          .thenCompose(_ -> keyChecks.checkKeys(call.account(), call.trace(), planned))
          .thenApply(targets -> Response.ok(new PlannedJob(true, targets)));
    }
    return call.send(
        new Command.SubmitCopy(request),
        job -> Response.accepted(toAcceptedJson(call, new CopyJobId(job))));
  }

  /** Leaves out the refused targets, so that the dry run can report each target on its own. */
  private static CompletionStage<?> listConsequences(
      RestCall call, CopyRequest request, List<PlannedTarget> planned) {
    List<String> possible =
        planned.stream()
            .filter(target -> target.problem().isEmpty())
            .map(target -> target.region().value())
            .toList();
    List<CopyTargetRequest> targets =
        request.targets().stream().filter(target -> possible.contains(target.region())).toList();
    return targets.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : call.dryRun(
            new Command.SubmitCopy(request.withTargets(targets).withDryRun(Optional.empty())));
  }

  private AcceptedJob toAcceptedJson(RestCall call, CopyJobId id) {
    return call.read(state ->
        JobReader.find(state, call.account(), id)
            .map(job -> state.targets(job).stream().map(target -> toAcceptedJson(state, target)))
            .map(targets -> new AcceptedJob(id, targets.toList()))
            .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id)));
  }

  private static AcceptedTarget toAcceptedJson(ClusterState state, TargetCopy target) {
    Optional<Image> image = target.image(state);
    return new AcceptedTarget(
        target.region(),
        target.imageId(),
        target.snapshots(),
        image.map(targetImage -> targetImage.version().number()),
        image.filter(targetImage -> !targetImage.jobId().equals(target.jobId())).isPresent());
  }

  private RouteHandler controlJob(Action action) {
    return call -> {
      CopyJobId id = jobId(call);
      Optional<RegionId> region = call.body(JobControl.class).region();
      return call.send(
          new Command.ControlJob(id, region, action),
          subject -> Response.ok(requireJob(call, new CopyJobId(subject))));
    };
  }

  /** Changes a job's rate limit, its priority or both. */
  private CompletionStage<Response> limitJob(RestCall call) {
    CopyJobId id = jobId(call);
    JobLimit limits = call.body(JobLimit.class);
    if (limits.maxBytesPerSecond().isEmpty() && limits.priority().isEmpty()) {
      throw RefusedException.invalid("body", "needs maxBytesPerSecond or priority");
    }
    return call.send(
        new Command.LimitJob(id, limits.maxBytesPerSecond(), limits.priority()),
        subject -> Response.ok(requireJob(call, id)));
  }

  /**
   * Streams the job's state as server-sent events: at each change, and at least once a second. The
   * stream closes after it has sent the job's final state.
   */
  private Response followJob(RestCall call) {
    CopyJobId id = jobId(call);
    JobJson initialJob = requireJob(call, id);
    return new Response.Events(
        call.account(),
        () ->
            jobs.job(initialJob.account(), initialJob.jobId())
                .map(job -> event(withoutHiddenBases(call, job))));
  }

  private static Event event(JobJson job) {
    return new Event(
        "job", job, job.state() == JobState.RUNNING ? StreamPosition.ONGOING : StreamPosition.LAST);
  }

  private JobJson requireJob(RestCall call, CopyJobId id) {
    return jobs.job(call.account(), id)
        .map(job -> withoutHiddenBases(call, job))
        .orElseThrow(() -> jobNotFound(call, id));
  }

  /**
   * Returns the job without those base images (older versions that its copies reuse) that are
   * outside the scope of the caller's access key. A key with a wider scope may have started the
   * job.
   */
  private static JobJson withoutHiddenBases(RestCall call, JobJson job) {
    Predicate<BaseJson> isVisible =
        base -> call.read(state -> isInScope(state, call.identity(), base));
    return job.withTargets(
        job.targets().stream()
            .map(target -> target.withBase(target.base().filter(isVisible)))
            .toList());
  }

  private static boolean isInScope(ClusterState state, CallerIdentity caller, BaseJson base) {
    return caller.scope().isEmpty() || state.image(base.id()).filter(caller::covers).isPresent();
  }

  private static CopyJobId jobId(RestCall call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    if (call.read(state -> state.operation(id))
        .filter(operation -> operation.account().equals(call.account()))
        .isPresent()) {
      throw RefusedException.notFound(ID, id + " is an operation, not a job")
          .remedy("see", "operation list");
    }
    return id;
  }

  private RefusedException jobNotFound(RestCall call, CopyJobId id) {
    String omission =
        jobs.archive().truncationNotice(call.account()).map(text -> "; " + text).orElse("");
    return RefusedException.notFound(ID, "there is no " + id + omission);
  }
}
