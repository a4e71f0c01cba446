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
  static List<Object> print(CommandOutput printout) throws IOException {
    List<Object> json = new ArrayList<>();
    List<List<String>> rows = new ArrayList<>();
    for (Saved saved : SystemdFollowTimers.all()) {
      ImageFollowConfig entry = saved.entry();
      Optional<LastFollowResult> last = LastFollowResult.read(Path.of(saved.directory()));
      json.add(ApiJson.merged(entry, Map.of("lastPass", last)));
      rows.add(
          List.of(
              entry.name(),
              entry.destination(),
              entry.region().value(),
              entry.image()
                  + last.flatMap(it -> it.report().version()).map(n -> ":" + n).orElse(""),
              last.map(it -> QuantityFormat.age(it.at(), Instant.now())).orElse("never"),
              last.map(it -> it.report().error().orElse("ok")).orElse("-")));
    }
    printout.table(List.of("NAME", "INTO", "REGION", "IMAGE", "LAST PASS", "RESULT"), rows);
    return json;
  }
}
