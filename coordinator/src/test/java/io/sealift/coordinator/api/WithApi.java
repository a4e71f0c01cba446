package io.sealift.coordinator.api;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Tests that have an API of their own, each a new one. */
public abstract class WithApi {
  public ApiFixture api;

  @BeforeEach
  final void openApi(@TempDir Path directory) throws Exception {
    api = new ApiFixture(directory);
  }

  @AfterEach
  final void closeApi() {
    api.close();
  }
}
