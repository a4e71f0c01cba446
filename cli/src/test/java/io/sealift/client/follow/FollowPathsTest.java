package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowPathsTest {
  private static final ImageFollowConfig ENTRY =
      new ImageFollowConfig(
          "web",
          new RegionId("south"),
          "web",
          "incus",
          "",
          2,
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  @Test
  void withoutAHomeTheWorkingDirectoryIsNotUsedAsTheCache() {
    assertThatThrownBy(() -> new FollowPaths(Map.of(), "?").workDirectory(ENTRY))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("set HOME or XDG_CACHE_HOME");
  }

  @ParameterizedTest
  @CsvSource({
    "XDG_CACHE_HOME, /cache, ?, /cache",
    "HOME, /home/anna, ?, /home/anna/.cache",
    "HOME, '', /home/entry, /home/entry/.cache"
  })
  void theCacheDirectoryComesFromTheEnvironmentOrTheUsersHome(
      String name, String value, String userHome, Path cache) throws CommandFailure {
    assertThat(new FollowPaths(Map.of(name, value), userHome).workDirectory(ENTRY))
        .isEqualTo(cache.resolve("sealift/follow").resolve(ENTRY.id()));
  }
}
