package io.sealift.cli.command.image;

import io.sealift.client.SavedContexts;
import io.sealift.client.follow.ImageFollowConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Where {@code image follow} keeps its files between two passes. */
record FollowPaths(Map<String, String> environment) {
  /**
   * Returns the directory for downloads and results. Without any home, it is below the working
   * directory.
   */
  Path work(ImageFollowConfig entry) {
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    String cache = environment.getOrDefault("XDG_CACHE_HOME", "");
    return Path.of(cache.isBlank() ? home + "/.cache" : cache, "sealift", "follow", entry.id())
        .toAbsolutePath();
  }

  /**
   * Returns the rollback guard's state file, preferably outside the deletable cache. Release 0.1.0
   * put it into the cache if HOME was not set, and such a file stays in use.
   */
  Path decisions(ImageFollowConfig entry) {
    String name = entry.id() + ".json";
    Path cached = work(entry).resolve(name);
    return SavedContexts.directory(environment)
        .map(own -> own.resolve("follow").resolve(name))
        .filter(file -> Files.exists(file) || !Files.exists(cached))
        .orElse(cached);
  }
}
