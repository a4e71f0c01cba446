package io.sealift.system.process;

import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The head office dies, and only its encrypted store survives. Unlike {@code TutorialIT}, this
 * needs neither root nor the package, so each push can run it.
 */
@Tag("gate")
class HeadOfficeRestoreIT {
  private static final String NORTH = JoinedSites.SERVER;
  private static final String SHOP = "shop";
  private static final String AGENT = "region-agent";

  @TempDir Path work;

  @Test
  void theHeadOfficeReturnsFromTheFileThatABranchHasKept() throws Exception {
    Path first = DiskImages.writeSparse(work.resolve("first.raw"), 2, 1, 1);
    Path second = DiskImages.writeSparse(work.resolve("second.raw"), 2, 1, 2);
    try (JoinedSites sites = new JoinedSites(work, "127.0.0.1", "365d")) {
      Terminal user = sites.terminal();
      sites.start(NORTH, "kafka", "coordinator", AGENT);
      user.here(sites.on(SHOP, sites.add(SHOP)));
      sites.start(SHOP, AGENT);
      user.here("image", "import", first.toString(), "--region", NORTH, "--name", "local");
      user.here("image", "import", first.toString(), "--region", NORTH, "--name", "web");
      user.here("image", "replicate", "web", "--to", SHOP);
      user.awaitExportIsSame("web:1", SHOP, first);
      SavedBackup backup = awaitBackupAtTheShop(sites);
      String url = sites.login().endpoint().toString();

      destroyAllButTheStore(sites);
      user.runHere(backup.restore("--dir", sites.directory(NORTH).toString())).succeeded();
      sites.start(NORTH, "kafka", "coordinator", AGENT);
      sites.confirmRestore(url);

      // No other site has this image, so only the restored key ring can open it.
      user.awaitExportIsSame("local:1", NORTH, first);
      // The rule has survived, and the branch has returned without a command or a restart.
      user.here("image", "import", second.toString(), "--region", NORTH, "--name", "web", "--wait");
      user.assertExportIsSame("web", SHOP, second);
    }
  }

  /** Returns the shop's file of a backup that contains all decisions so far. */
  private static SavedBackup awaitBackupAtTheShop(JoinedSites sites) throws IOException {
    List<Path> older = backupsIn(sites.directory(NORTH));
    Path recoveryKey = sites.backUp().key();
    // A newer backup may replace this one before the shop has it.
    Path file =
        Awaitility.await("a new backup at the shop")
            .atMost(ClusterClient.TIMEOUT)
            .ignoreException(NoSuchFileException.class)
            .until(() -> newBackupAtTheShop(sites, older), Optional::isPresent)
            .orElseThrow();
    return new SavedBackup(
        Files.copy(file, recoveryKey.resolveSibling("shop.backup")), recoveryKey);
  }

  private static Optional<Path> newBackupAtTheShop(JoinedSites sites, List<Path> older)
      throws IOException {
    for (Path made : backupsIn(sites.directory(NORTH).resolve("coordinator/backups/head-office"))) {
      for (Path kept : backupsIn(sites.directory(SHOP))) {
        if (!older.contains(made) && Files.mismatch(made, kept) < 0) {
          return Optional.of(kept);
        }
      }
    }
    return Optional.empty();
  }

  private static List<Path> backupsIn(Path directory) {
    return FileTree.files(directory).filter(file -> file.toString().endsWith(".backup")).toList();
  }

  private void destroyAllButTheStore(JoinedSites sites) throws IOException {
    List.of("coordinator", AGENT, "kafka").forEach(role -> sites.kill(NORTH, role));
    Path north = sites.directory(NORTH);
    Path store = Files.move(north.resolve("store"), work.resolve("store"));
    Shell.run("rm", "-r", north.toString());
    Files.move(store, Files.createDirectory(north).resolve("store"));
  }
}
