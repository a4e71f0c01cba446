package io.sealift.cli.command.image;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.ApiJson;
import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.LastFollowResult;
import io.sealift.client.follow.SystemdFollowTimers;
import io.sealift.client.follow.SystemdFollowTimers.Saved;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints this host's timers of {@code image follow}, each with the result of its last pass. */
final class FollowTimerTable {
  private FollowTimerTable() {}

  /** Prints the table, and returns the same entries for {@code --json}. */
  static List<Object> print(CommandOutput commandOutput) throws IOException {
    List<Object> json = new ArrayList<>();
    List<List<String>> rows = new ArrayList<>();
    for (Saved timer : SystemdFollowTimers.list()) {
      ImageFollowConfig config = timer.entry();
      Optional<LastFollowResult> lastResult = LastFollowResult.read(Path.of(timer.directory()));
      json.add(ApiJson.merged(config, Map.of("lastPass", lastResult)));
      rows.add(
          List.of(
              config.name(),
              config.destination(),
              config.region().value(),
              config.image()
                  + lastResult
                      .flatMap(result -> result.report().version())
                      .map(version -> ":" + version)
                      .orElse(""),
              lastResult
                  .map(result -> QuantityFormat.age(result.at(), Instant.now()))
                  .orElse("never"),
              lastResult.map(result -> result.report().error().orElse("ok")).orElse("-")));
    }
    commandOutput.table(List.of("NAME", "INTO", "REGION", "IMAGE", "LAST PASS", "RESULT"), rows);
    return json;
  }
}
