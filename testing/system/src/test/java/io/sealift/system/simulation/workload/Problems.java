package io.sealift.system.simulation.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * All problems clear after the faults, and a chat that has heard of a problem also hears of its
 * end.
 */
final class Problems implements Feature {
  private final World world;
  private final Set<String> announced = new TreeSet<>();
  private int messagesRead;

  Problems(World world) {
    this.world = world;
  }

  @Override
  public void check() {
    List<String> messages = world.cluster().office().webhookMessages();
    try {
      while (messagesRead < messages.size()) {
        StrictJson.mapper()
            .readTree(messages.get(messagesRead++))
            .path("events")
            .forEach(this::hear);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void hear(JsonNode event) {
    String type = event.path("type").asText();
    String problem =
        event.at("/problem/code").asText() + " " + event.at("/problem/subject").asText();
    if (type.equals("PROBLEM_BEGAN")) {
      announced.add(problem);
      world.simulation().note("chat: begins " + problem);
    } else if (type.equals("PROBLEM_ENDED")) {
      announced.remove(problem);
      world.simulation().note("chat: ends " + problem);
      world.happened("the end of a problem is notified");
    }
  }

  @Override
  public void stateWasRestored() {
    check();
    announced.clear();
  }

  @Override
  public List<String> unfinished() {
    if (!world.cluster().office().isReady()) {
      return List.of("the head office is not ready: " + world.cluster().office().failure());
    }
    check();
    return Stream.concat(
            world.cluster().office().problems().stream()
                .map(problem ->
                    "%s: %s. %s"
                        .formatted(
                            problem.code(),
                            problem.message(),
                            problem
                                .remedy()
                                .map(remedy -> remedy.appendTo(problem.detail().orElse("")))
                                .or(problem::detail)
                                .orElse(""))),
            announced.stream().map(problem -> "no end was notified of " + problem))
        .toList();
  }
}
