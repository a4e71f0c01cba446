package io.sealift.cli.command.image;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.ApiJson;
import io.sealift.client.follow.FollowPaths;
import io.sealift.client.follow.FollowedName;
import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.LastFollowResult;
import io.sealift.client.follow.PatternState;
import io.sealift.client.follow.SystemdFollowTimers;
import io.sealift.client.follow.SystemdFollowTimers.Saved;
import io.sealift.client.report.CommandFailure;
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

  /**
   * Prints the table with a pattern's names below it, and returns the same entries for {@code
   * --json}.
   */
  static List<Object> print(CommandOutput commandOutput, FollowPaths paths)
      throws IOException, CommandFailure {
    List<Object> json = new ArrayList<>();
    List<List<String>> rows = new ArrayList<>();
    for (Saved timer : SystemdFollowTimers.list()) {
      ImageFollowConfig config = timer.entry();
      Optional<LastFollowResult> lastResult = LastFollowResult.read(Path.of(timer.directory()));
      rows.add(row(config.name(), config, config.image(), lastResult));
      if (config.pattern().isEmpty()) {
        json.add(ApiJson.merged(config, Map.of("lastPass", lastResult)));
        continue;
      }
      List<LastFollowResult> names = new ArrayList<>();
      for (FollowedName name : FollowedName.of(timer, paths.of(timer))) {
        LastFollowResult.read(name.directory()).ifPresent(names::add);
      }
      PatternState.read(paths.of(timer).rollbackStateFile(config))
          .skipped()
          .forEach(skipped -> names.add(skipped.result()));
      for (LastFollowResult result : names) {
        String image = result.report().image();
        rows.add(
            row(
                "  " + image.substring(image.indexOf('/') + 1),
                config.forImage(image).orElse(config),
                image,
                Optional.of(result)));
      }
      json.add(ApiJson.merged(config, Map.of("lastPass", lastResult, "names", names)));
    }
    commandOutput.table(List.of("NAME", "INTO", "REGION", "IMAGE", "LAST PASS", "RESULT"), rows);
    return json;
  }

  private static List<String> row(
      String name, ImageFollowConfig config, String image, Optional<LastFollowResult> lastResult) {
    return List.of(
        name,
        config.destination(),
        config.region().value(),
        image
            + lastResult
                .flatMap(result -> result.report().version())
                .map(version -> ":" + version)
                .orElse(""),
        lastResult.map(result -> QuantityFormat.age(result.at(), Instant.now())).orElse("never"),
        lastResult.map(result -> result.report().error().orElse("ok")).orElse("-"));
  }
}
