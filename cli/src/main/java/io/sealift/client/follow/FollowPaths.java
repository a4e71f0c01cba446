package io.sealift.client.follow;

import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Where {@code image follow} keeps its files between two passes.
 *
 * @param userHome Java's {@code user.home}, which is "?" for a uid without a user entry
 */
public record FollowPaths(Map<String, String> environment, String userHome) {
  /** Returns the paths that a saved entry uses: those of its timer, or else {@code this}. */
  public FollowPaths of(SystemdFollowTimers.Saved saved) {
    return saved.variables().map(variables -> new FollowPaths(variables, userHome)).orElse(this);
  }

  /**
   * Returns the directory for downloads and results.
   *
   * @throws CommandFailure with {@code USAGE} without any home, because a pass in another working
   *     directory would not find the rollback guard's state
   */
  public Path workDirectory(ImageFollowConfig config) throws CommandFailure {
    String home = environment.getOrDefault("HOME", "");
    String cache = environment.getOrDefault("XDG_CACHE_HOME", "");
    if (cache.isBlank() && home.isBlank()) {
      if (!Path.of(userHome).isAbsolute()) {
        throw CommandFailure.usage(
            "this user has no home for the cache; set HOME or XDG_CACHE_HOME to a directory");
      }
      home = userHome;
    }
    return Path.of(cache.isBlank() ? home + "/.cache" : cache, "sealift", "follow", config.id())
        .toAbsolutePath();
  }

  /**
   * Returns the state file of a rollback guard or a pattern, preferably outside the deletable
   * cache. Release 0.1.0 put it into the cache if HOME was not set, and such a file stays in use.
   */
  public Path rollbackStateFile(ImageFollowConfig config) throws CommandFailure {
    String name = config.id() + ".json";
    Path cached = workDirectory(config).resolve(name);
    return SavedContexts.directory(environment)
        .map(configDirectory -> configDirectory.resolve("follow").resolve(name))
        .filter(file -> Files.exists(file) || !Files.exists(cached))
        .orElse(cached);
  }
}
