package io.sealift.agent.testing;

import static io.sealift.testing.Prerequisites.assumeMachine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Directories for tests of power cuts: {@code @TempDir(factory = RealDisk.class)}. Other temporary
 * files may be in memory, where a sync does nothing. That has hidden a defect.
 */
public final class RealDisk implements TempDirFactory {
  /** Unlike {@code /tmp}, it must survive a reboot. */
  private static final Path PARENT = Path.of("/var/tmp");

  /** Returns a new directory, which the caller deletes. Skips the test if there is no disk. */
  public static Path newDirectory(String prefix) throws IOException {
    assumeMachine(!Files.getFileStore(PARENT).type().equals("tmpfs"), PARENT + " is in memory");
    return Files.createTempDirectory(PARENT, prefix);
  }

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
      throws IOException {
    return newDirectory("sealift-test-");
  }
}
