package io.sealift.coordinator.api.rest;

import io.sealift.api.JobApi;
import io.sealift.api.JobApi.AcceptedJob;
import io.sealift.api.JobApi.AcceptedTarget;
import io.sealift.api.JobApi.JobControl;
import io.sealift.api.JobApi.JobLimit;
import io.sealift.api.JobApi.JobWait;
import io.sealift.api.JobApi.JobsJson;
import io.sealift.api.JobApi.PlannedJob;
import io.sealift.api.JobApi.PlannedTarget;
import io.sealift.api.JobJson;
import io.sealift.api.JobState;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.api.http.Call;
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
import io.sealift.coordinator.view.JobLookup;
import io.sealift.coordinator.view.JobQuery;
import io.sealift.coordinator.view.JobReader;
import io.sealift.coordinator.view.ListPage;
import io.sealift.coordinator.view.OperationWatch;
import io.sealift.copy.AccountId;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.RegionId;
import io.sealift.protocol.CopyRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/jobs}. */
public record JobsResource(
    OperationWatch ends, JobLookup jobs, DryRun dryRun, KeyTrials keyTrials) {
  private static final String ID = "jobId";

  public void addTo(Routes routes) {
    routes
        .get(JobApi.LIST_JOBS, this::listJobs, JobQuery.class)
        .post(JobApi.CREATE_JOB, this::createJob)
        .getLater(JobApi.GET_JOB, this::getJob, JobWait.class)
        .get(JobApi.FOLLOW_JOB, this::followJob)
        .get(JobApi.SHOW_TIMELINE, this::showTimeline)
        .post(JobApi.CANCEL_JOB, controlJob(Action.CANCEL))
        .post(JobApi.PAUSE_JOB, controlJob(Action.PAUSE))
        .post(JobApi.RESUME_JOB, controlJob(Action.RESUME))
        .post(JobApi.RETRY_JOB, controlJob(Action.RETRY))
        .post(JobApi.LIMIT_JOB, this::limitJob);
  }

  /** Returns the account's jobs. The newest is first, or the one that was archived last. */
  private Response listJobs(Call call) {
    JobQuery query = call.query(JobQuery.class);
    Optional<AccountId> owner = query.owner(call.account());
    call.requireSightOf(owner);
    ListPage.Part<JobJson> found = jobs.jobs(owner.orElse(call.account()), query);
    return Response.ok(new JobsJson(found.shown(), found.total()));
  }

  private CompletionStage<Response> getJob(Call call) {
    CopyJobId id = call.id(ID, CopyJobId::new);
    int waitMillis = call.query(JobWait.class).waitMillis().orElse(0);
    AccountId owner = owner(call, id);
    JobJson job = job(owner, id);
    if (waitMillis == 0 || !job.state().is(JobState.RUNNING)) {
      return CompletableFuture.completedFuture(Response.ok(job));
    }
    return ends.jobEnded(id, Duration.ofMillis(waitMillis))
        .thenApplyAsync(ended -> Response.ok(job(owner, id)), call.services().workers());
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
      List<PlannedTarget> planned =
          call.read(state -> dryRun.check(state, call.account(), request));
      return keyTrials
          .tried(call.account(), call.trace(), planned)
          .thenApply(targets -> Response.ok(new PlannedJob(true, targets)));
    }
    return call.send(
        new Command.SubmitCopy(request),
        job -> Response.accepted(accepted(call, new CopyJobId(job))));
  }

  private AcceptedJob accepted(Call call, CopyJobId id) {
    return call.read(
        state ->
            JobReader.find(state, call.account(), id)
                .map(job -> state.targets(job).stream().map(target -> accepted(state, target)))
                .map(targets -> new AcceptedJob(id, targets.toList()))
                .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id)));
  }

  private static AcceptedTarget accepted(ClusterState state, TargetCopy target) {
    Optional<Image> image = target.image(state);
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
      return call.send(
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
    return call.send(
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
        "job", job, job.state().is(JobState.RUNNING) ? Position.ONGOING : Position.LAST);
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
    if (call.read(state -> state.operation(id))
        .filter(operation -> operation.account().equals(call.account()))
        .isPresent()) {
      throw RefusedException.notFound(ID, id + " is an operation, not a job")
          .remedy("see", "operation list");
    }
    AccountId owner =
        call.isAdministrator()
            ? call.read(state -> state.job(id).map(CopyJob::account)).orElse(call.account())
            : call.account();
    call.requireSightOf(Optional.of(owner));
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
