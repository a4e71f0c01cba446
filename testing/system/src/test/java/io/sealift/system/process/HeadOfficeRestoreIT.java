package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import io.sealift.system.cluster.FileTree;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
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

  @TempDir Path work;

  @Test
  void theHeadOfficeReturnsFromTheFileThatABranchHasKept() throws Exception {
    String[] anotherMachine = wrapperWithAnotherBootId(work);
    Path first = DiskImages.writeSparse(work.resolve("first.raw"), 2, 1, 1);
    Path second = DiskImages.writeSparse(work.resolve("second.raw"), 2, 1, 2);
    try (JoinedSites sites = new JoinedSites(work, "127.0.0.1", "365d")) {
      Terminal user = sites.terminal();
      sites.start(Role.headOffice());
      sites.join(SHOP);
      sites.launch(Role.agent(SHOP), anotherMachine).awaitLine(SealiftProcess.READY);
      user.here("image", "import", first.toString(), "--region", NORTH, "--name", "local");
      user.here("image", "import", first.toString(), "--region", NORTH, "--name", "web");
      user.here("image", "replicate", "web", "--to", SHOP);
      user.awaitExportIsSame("web:1", SHOP, first);
      SavedBackup backup = backUpToTheShop(sites);
      String url = sites.login().endpoint().toString();

      destroyAllButTheStore(sites);
      user.runHere(backup.restore("--dir", sites.directory(NORTH).toString())).succeeded();
      sites.start(Role.headOffice());
      sites.confirmRestore(url);

      // No other site has this image, so only the restored key ring can open it.
      user.awaitExportIsSame("local:1", NORTH, first);
      // The rule has survived, and the branch has returned without a command or a restart.
      user.here("image", "import", second.toString(), "--region", NORTH, "--name", "web", "--wait");
      user.assertExportIsSame("web", SHOP, second);
    }
  }

  /**
   * The head office sends no backup to a site on its own machine, which it knows by the boot id.
   */
  static String[] wrapperWithAnotherBootId(Path work) throws IOException {
    requirePrograms("unshare", "mount");
    Path id = Files.writeString(work.resolve("boot-id"), "the shop's machine");
    String script = "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";
    String[] wrapper = {"unshare", "--map-root-user", "--mount", "sh", "-c", script, id.toString()};
    assumeMachine(Shell.exitCode(wrapper) == 0, "user namespaces are not allowed");
    return wrapper;
  }

  /** Takes the shop's last file, as the guide does. The command waits until a site has it. */
  private SavedBackup backUpToTheShop(JoinedSites sites) throws IOException {
    Path recoveryKey = sites.backUp().key();
    Path last =
        FileTree.files(sites.directory(SHOP))
            .filter(file -> file.toString().endsWith(".backup"))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    return new SavedBackup(Files.copy(last, work.resolve("north.backup")), recoveryKey);
  }

  private void destroyAllButTheStore(JoinedSites sites) throws IOException {
    sites.kill(Role.COORDINATOR, Role.agent(NORTH), Role.KAFKA);
    Path north = sites.directory(NORTH);
    Path store = Files.move(north.resolve("store"), work.resolve("store"));
    Shell.run("rm", "-r", north.toString());
    Files.move(store, Files.createDirectory(north).resolve("store"));
  }
}
