package io.sealift.cli.command;

import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.AcceptedJob;
import io.sealift.protocol.api.JobApi.AcceptedTarget;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyRequestBuilder;
import io.sealift.protocol.message.CopyTargetRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A copy request that was accepted. If a running job already copies the image to a requested
 * region, the command joins that job: it watches the job instead of starting another copy.
 *
 * @param accepted the newly created job; it has no targets if running jobs cover all regions
 * @param joined the targets that belong to jobs which were already running, each with its job's id
 */
public record SubmittedCopyRequest(AcceptedJob accepted, Map<AcceptedTarget, CopyJobId> joined) {
  private static final Pattern TARGET_FIELD = Pattern.compile("targets\\[([0-9]+)]\\.region");

  /**
   * Submits a copy request. Unlike {@link #submitOrJoin}, passes on the coordinator's refusal if a
   * running job already copies the image to one of the regions.
   */
  public static SubmittedCopyRequest submit(ApiClient client, CopyRequest request)
      throws IOException, InterruptedException {
    return new SubmittedCopyRequest(client.call(JobApi.CREATE_JOB, request), Map.of());
  }

  /**
   * Submits a copy request. If a running job already copies the image to a target region, drops
   * that target from the request and records the running job instead.
   *
   * @param name the name of the copies
   * @throws RestFailure with {@code COPY_RUNNING} if a running job makes the copy under another
   *     name
   */
  public static SubmittedCopyRequest submitOrJoin(
      ApiClient client, CopyRequest request, String name) throws IOException, InterruptedException {
    try {
      return submit(client, request);
    } catch (RestFailure e) {
      Matcher matcher = TARGET_FIELD.matcher(e.field());
      if (!e.is(RefusalReason.COPY_RUNNING) || !matcher.matches()) {
        throw e;
      }
      JobJson job = client.call(JobApi.GET_JOB.of(e.jobId()));
      if (!job.name().equals(Optional.of(name))) {
        throw e;
      }
      List<CopyTargetRequest> remainingTargets = new ArrayList<>(request.targets());
      String region = remainingTargets.remove(Integer.parseInt(matcher.group(1))).region();
      SubmittedCopyRequest submitted =
          remainingTargets.isEmpty()
              ? new SubmittedCopyRequest(new AcceptedJob(job.jobId(), List.of()), Map.of())
              : submitOrJoin(
                  client, CopyRequestBuilder.from(request).withTargets(remainingTargets), name);
      return submitted.join(job, region);
    }
  }

  private SubmittedCopyRequest join(JobJson job, String region) {
    Map<AcceptedTarget, CopyJobId> joinedTargets = new LinkedHashMap<>(joined);
    for (TargetJson target : job.targets()) {
      if (target.region().value().equals(region)) {
        joinedTargets.put(
            new AcceptedTarget(
                target.region(), target.imageId(), target.snapshotIds(), job.version(), false),
            job.jobId());
      }
    }
    return new SubmittedCopyRequest(accepted, joinedTargets);
  }

  /**
   * Returns the targets of the new job, followed by the targets of jobs that were already running.
   */
  public List<AcceptedTarget> targets() {
    return Stream.concat(accepted.targets().stream(), joined.keySet().stream()).toList();
  }

  /** Maps each job's id to the target regions that the job copies to for this command. */
  public Map<String, Set<String>> jobs() {
    Map<String, Set<String>> jobs = new LinkedHashMap<>();
    for (AcceptedTarget target : targets()) {
      String jobId = joined.getOrDefault(target, accepted.jobId()).value();
      jobs.computeIfAbsent(jobId, id -> new TreeSet<>()).add(target.region().value());
    }
    return jobs;
  }

  /** Whether every target region already has the image, so that nothing is copied. */
  public boolean changesNothing() {
    return targets().stream().allMatch(AcceptedTarget::present);
  }
}
