package io.sealift.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.api.Reason;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A copy request that was accepted. A repeated command finds the jobs that already make its copies,
 * and joins them.
 *
 * @param accepted the answer of the coordinator, with the targets of joined jobs
 * @param jobs the regions that each job makes for this command
 */
public record StartedCopy(ObjectNode accepted, Map<String, Set<String>> jobs) {

  private static final Pattern TARGET = Pattern.compile("targets\\[([0-9]+)]\\.region");

  /** Sends a request that must stay as it is. */
  public static StartedCopy exactly(ApiClient client, ObjectNode request)
      throws IOException, InterruptedException {
    ObjectNode accepted = (ObjectNode) client.postRepeatable("/v1/jobs", request);
    Map<String, Set<String>> jobs = new LinkedHashMap<>();
    jobs.put(
        accepted.path("jobId").asText(),
        Set.copyOf(request.path("targets").findValuesAsText("region")));
    return new StartedCopy(accepted, jobs);
  }

  /**
   * Sends a request without the targets that running jobs make already.
   *
   * @param name the name of the copies
   */
  public static StartedCopy joining(ApiClient client, ObjectNode request, String name)
      throws IOException, InterruptedException {
    try {
      return exactly(client, request);
    } catch (RestFailure e) {
      Matcher target = TARGET.matcher(e.field());
      if (!e.is(Reason.COPY_RUNNING) || !target.matches()) {
        throw e;
      }
      String jobId = e.jobId();
      ObjectNode rest = request.deepCopy();
      String region =
          rest.withArrayProperty("targets")
              .remove(Integer.parseInt(target.group(1)))
              .path("region")
              .asText();
      JsonNode job = client.get("/v1/jobs/" + jobId, Map.of());
      if (!job.path("name").asText().equals(name)) {
        throw e;
      }
      StartedCopy started =
          rest.path("targets").isEmpty()
              ? new StartedCopy(
                  StrictJson.mapper().createObjectNode().put("jobId", jobId), new LinkedHashMap<>())
              : joining(client, rest, name);
      started.join(job, region);
      return started;
    }
  }

  private void join(JsonNode job, String region) {
    String jobId = job.path("jobId").asText();
    jobs.computeIfAbsent(jobId, id -> new TreeSet<>()).add(region);
    for (JsonNode target : job.path("targets")) {
      if (target.path("region").asText().equals(region)) {
        accepted
            .withArrayProperty("targets")
            .add(
                target
                    .<ObjectNode>deepCopy()
                    .retain("region", "imageId", "snapshotIds")
                    .put("version", job.path("version").asInt())
                    .put("present", false)
                    .put("jobId", jobId));
      }
    }
  }

  /** Whether all regions had the image. */
  public boolean changesNothing() {
    return !accepted.path("targets").isEmpty()
        && accepted
            .path("targets")
            .valueStream()
            .allMatch(target -> target.path("present").asBoolean());
  }
}
