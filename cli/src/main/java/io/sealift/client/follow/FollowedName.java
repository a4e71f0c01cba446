package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * One image of a saved entry of {@code image follow}. An entry for a pattern has several.
 *
 * @param directory its cache, with the last result
 */
public record FollowedName(ImageFollowConfig entry, Path directory) {
  /**
   * Returns the names of an entry: its one image, or all that its pattern has taken. That includes
   * names that have left the site, but none that has got its own timer since.
   */
  public static List<FollowedName> of(SystemdFollowTimers.Saved saved, FollowPaths paths)
      throws IOException, CommandFailure {
    Path directory = Path.of(saved.directory());
    if (saved.entry().pattern().isEmpty()) {
      return List.of(new FollowedName(saved.entry(), directory));
    }
    return PatternState.read(paths.rollbackStateFile(saved.entry())).names().stream()
        .sorted()
        .flatMap(image -> saved.entry().forImage(image).stream())
        .filter(entry -> !SystemdFollowTimers.isInstalled(entry))
        .map(entry -> new FollowedName(entry, directory.resolveSibling(entry.id())))
        .toList();
  }
}
