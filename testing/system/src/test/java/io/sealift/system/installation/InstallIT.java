package io.sealift.system.installation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/guides/install.md on a system without Java. */
class InstallIT {
  private static final Path PAGE = Path.of("../../docs/guides/install.md");
  private static final String PACKAGE = "sealift_*.deb";

  @TempDir private Path directory;

  @Test
  void aNewUserCopiesAnImageWithTheArchive() throws IOException {
    copyAnImage("Archive", "sealift-*.tar.gz", "Remove the archive");
  }

  @Test
  void aNewUserCopiesAnImageWithThePackage() throws IOException {
    copyAnImage("Debian package", PACKAGE, "Remove the package", "Erase the data");
  }

  private void copyAnImage(String section, String archive, String... removals) throws IOException {
    List<String> commands = new ArrayList<>();
    commands.add("cp /mnt/%s .".formatted(archive));
    commands.add("if command -v java; then exit 1; fi");
    commands.add("head -c 8M /dev/urandom >web.raw");
    commands.addAll(PageCommands.of(PAGE, section));
    for (String command : PageCommands.of(PAGE, "First copy")) {
      commands.add(command.startsWith("sealift up") ? inBackground(command) : command);
    }
    commands.add("cmp web.raw web-south.raw");
    commands.add(
        "test ! -e \"$(dirname \"$(readlink -f \"$(command -v"
            + " sealift)\")\")/../runtime/lib/security/cacerts\"");
    commands.add("if grep -i exception up.log; then exit 1; fi");
    commands.add("kill $!; wait $! || true");
    for (String removal : removals) {
      commands.addAll(PageCommands.of(PAGE, removal));
    }
    commands.add(
        "if find /etc /usr /var/lib ~/sealift ~/.config ~/.cache -iname '*sealift*' 2>/dev/null |"
            + " grep -v /var/lib/systemd/; then exit 1; fi");
    commands.add("if grep sealift /etc/passwd; then exit 1; fi");

    try (Lab lab = new Lab(directory)) {
      lab.boot("new", Debian.minimal()).run(commands);
    }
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
    try (Lab lab = new Lab(directory)) {
      lab.boot("new", Debian.minimal())
          .run(
              "cp /mnt/%s .".formatted(PACKAGE),
              // As in the build of a container image, where no systemd runs.
              "unshare --mount sh -c 'mount -t tmpfs none /run && apt install ./sealift_*.deb'",
              "systemd-analyze verify --man=no /usr/lib/systemd/system/sealift-*",
              "grep SealiftTargetDown /usr/share/sealift/prometheus/rules/alerts.yml",
              "test -e /usr/share/sealift/grafana/dashboards/job.json",
              "test -e /usr/share/doc/sealift/CHANGELOG.md",
              "test -e /usr/share/doc/sealift/docs/guides/install.md",
              // A closed directory must not look like a missing file.
              "(runuser -u nobody -- sealift login https://localhost --ca"
                  + " /etc/sealift/tls/agent/ca.pem 2>&1 </dev/null || true) | grep 'you may read'",
              "settings=/etc/sealift/coordinator.properties",
              "echo '# changed' >>$settings",
              "touch /var/lib/sealift/store/image",
              "systemctl enable sealift-serve",
              "test $(stat -c %a /etc/sealift/serve.env) = 600",
              // An upgrade does not start a service that is stopped.
              "dpkg --install sealift_*.deb",
              "test $(systemctl show -P ActiveState sealift-serve) = inactive",
              "perl -e 'do q(/etc/needrestart/conf.d/sealift.conf);"
                  + " exit !grep { q(sealift-serve.service) =~ $_ } keys %{$nrconf{override_rc}}'",
              "apt remove sealift",
              "test ! -e /usr/lib/sealift -a ! -e /usr/bin/sealift",
              "apt install ./sealift_*.deb",
              // It has no access key here, so only the attempt to start it can be seen.
              "timeout 60 sh -c 'until journalctl -u sealift-serve | grep Starting; do sleep 1;"
                  + " done'",
              "sealift --version",
              "grep '# changed' $settings",
              "apt purge sealift",
              "test ! -e $settings -a ! -e /usr/lib/sealift",
              "test -e /var/lib/sealift/store/image");
    }
  }
}
