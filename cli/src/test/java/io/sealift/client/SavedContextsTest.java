package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedContextsTest {
  @Test
  void commandsThatHaveReadTheSameFileKeepEachOthersLogins(@TempDir Path home) throws Exception {
    Map<String, String> environment = Map.of("HOME", home.toString());
    SavedContexts first = SavedContexts.of(environment);
    SavedContexts second = SavedContexts.of(environment);

    first.saveTrial(Files.createDirectory(home.resolve("a")), Map.of());
    second.saveTrial(Files.createDirectory(home.resolve("b")), Map.of());
    first.use("trial");

    assertThat(SavedContexts.of(environment).all()).containsOnlyKeys("trial", "trial-2");
  }
}
