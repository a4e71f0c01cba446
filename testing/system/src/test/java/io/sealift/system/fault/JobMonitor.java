package io.sealift.system.fault;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Compares each job's progress with its earlier progress. For one thread only. */
final class JobMonitor {
  private static final Set<String> ENDS = Set.of("AVAILABLE", "CREATE_FAILED", "CANCELLED");
  private static final int WHOLE = 100;

  private final RunLog log;
  private final Map<String, JsonNode> seen = new HashMap<>();

  private int restores;

  JobMonitor(RunLog log) {
    this.log = log;
  }

  /** Jobs may go back, or be gone, if the number of restores has changed. */
  void look(JsonNode jobs, int restoresNow) {
    if (restores != restoresNow) {
      restores = restoresNow;
      seen.clear();
    }
    Map<String, JsonNode> now = new HashMap<>();
    for (JsonNode job : jobs) {
      now.put(job.path("jobId").asText(), job);
    }
    seen.forEach((id, before) -> {
      JsonNode job = now.get(id);
      if (job == null) {
        log.problem("job %s is gone: %s".formatted(id, before));
      } else {
        compare(before, job);
      }
    });
    seen.putAll(now);
  }

  private void compare(JsonNode before, JsonNode now) {
    for (int target = 0; target < before.path("targets").size(); target++) {
      JsonNode old = before.path("targets").path(target);
      JsonNode current = now.path("targets").path(target);
      if (old.path("attempts").asInt() != current.path("attempts").asInt()) {
        continue;
      }
      String state = current.path("state").asText();
      int progress = current.path("progress").asInt();
      boolean back =
          progress < old.path("progress").asInt()
              || current.path("bytesDone").asLong() < old.path("bytesDone").asLong();
      boolean revived =
          ENDS.contains(old.path("state").asText()) && !old.path("state").asText().equals(state);
      boolean early = progress == WHOLE && !state.equals("AVAILABLE");
      if (back || revived || early) {
        log.problem("a target went back, from %s to %s".formatted(old, current));
      }
    }
  }
}
