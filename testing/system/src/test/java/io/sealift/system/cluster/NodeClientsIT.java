package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.testing.Prerequisites.requireSoftware;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs in the folder {@code node-clients}, which use the official Node.js clients. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeClientsIT {
  private static final Path PROGRAMS = Path.of("src/test/resources/node-clients");
  private static final Path INSTALLED = Path.of("target/node-clients").toAbsolutePath();

  private final JvmCluster cluster;
  private final String imageId;

  NodeClientsIT(@TempDir Path work) throws Exception {
    requireSoftware(install(), "npm cannot install the official Node.js clients");
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    Path disk = new TestDisk(31, 1, 2).write(work.resolve("disk.raw"));
    this.imageId = cluster.client().importImage(NORTH, "web", disk);
  }

  /** Returns whether the clients are installed. */
  private static boolean install() throws IOException {
    Files.createDirectories(INSTALLED);
    try (Stream<Path> files = Files.list(PROGRAMS)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, INSTALLED.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    String folder = "--prefix=" + INSTALLED;
    return Shell.exitCode("timeout", "300", "npm", "ci", folder, "--ignore-scripts") == 0;
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void run(String program, String... arguments) {
    List<String> line = new ArrayList<>(List.of("timeout", "120", "node"));
    line.add(INSTALLED.resolve(program).toString());
    line.addAll(Arrays.asList(arguments));
    Shell.run(cluster.client().environment(), line.toArray(String[]::new));
  }

  @Test
  void aCopyIsEncryptedWithItsKeyAndFoundByItsTags() {
    run("copy-image.js", imageId);
  }

  @Test
  void aRunningCopyIsCancelled() throws IOException {
    cluster.stop(Role.agent(SOUTH));
    run("cancel-copy.js", imageId);
    cluster.start(Role.agent(SOUTH));
  }

  @Test
  void aKeyIsCreatedTaggedAndDisabled() {
    run("keys.js");
  }

  @Test
  void aStackCopiesAnImageUntilItIsDeleted() {
    run("stacks.js", imageId);
  }
}
