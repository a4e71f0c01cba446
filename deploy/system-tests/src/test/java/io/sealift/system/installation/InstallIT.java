package io.sealift.system.installation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of docs/install.md on a system without Java. */
class InstallIT {
  private static final Path PAGE = Path.of("../../docs/install.md");
  private static final Path ARCHIVES = Path.of("../dist/target");
  private static final String PACKAGE = "sealift_*.deb";

  @TempDir private static Path base;
  private static CleanSystem clean;

  @TempDir private Path root;

  @BeforeAll
  static void createSystem() throws IOException {
    assumeTrue(Files.isDirectory(ARCHIVES), "no archives: mvn -Pdist builds them");
    clean = CleanSystem.create(base);
  }

  // JUnit deletes directories, too, but warns of each absolute link.
  @AfterEach
  void deleteSystem() {
    Shell.run("find", root.toString(), "-mindepth", "1", "-delete");
  }

  @AfterAll
  static void deleteBase() {
    Shell.run("find", base.toString(), "-mindepth", "1", "-delete");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"Archive, sealift-*.tar.gz", "Debian package, " + PACKAGE})
  void aNewUserCopiesAnImage(String section, String archive) throws IOException {
    CleanSystem system = clean.copy(root);
    system.put(ARCHIVES, archive);

    List<String> commands = new ArrayList<>();
    commands.add("if command -v java; then exit 1; fi");
    commands.add("head -c 8M /dev/urandom >web.raw");
    commands.addAll(PageCommands.of(PAGE, section));
    for (String command : PageCommands.of(PAGE, "First copy")) {
      commands.add(command.startsWith("sealift up") ? inBackground(command) : command);
    }
    commands.add("cmp web.raw web-south.raw");
    commands.add("if grep -i exception up.log; then exit 1; fi");
    system.run(commands);
  }

  /** The reader sees when the cluster is ready. This test asks. */
  private static String inBackground(String command) {
    return """
    { %s
    } >up.log 2>&1 &
    for ((tries = 0; tries < 60; tries++)); do
      if sealift region list >/dev/null 2>&1 || ! kill -0 $!; then break; fi
      sleep 1
    done
    cat up.log\
    """
        .formatted(command);
  }

  @Test
  void theDebianPackageKeepsDataWhenItIsRemoved() throws IOException {
    CleanSystem system = clean.copy(root);
    system.put(ARCHIVES, PACKAGE);

    system.run(
        List.of(
            "apt install ./sealift_*.deb",
            "systemd-analyze verify --man=no /usr/lib/systemd/system/sealift-*",
            "settings=/etc/sealift/coordinator.properties",
            "echo '# changed' >>$settings",
            "touch /var/lib/sealift/store/image",
            "apt remove sealift",
            "test ! -e /usr/lib/sealift && test ! -e /usr/bin/sealift",
            "apt install ./sealift_*.deb",
            "sealift --version",
            "grep '# changed' $settings",
            "apt purge sealift",
            "test ! -e $settings && test ! -e /usr/lib/sealift",
            "test -e /var/lib/sealift/store/image"));
  }
}
