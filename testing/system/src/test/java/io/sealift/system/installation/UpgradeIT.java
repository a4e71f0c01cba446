package io.sealift.system.installation;

import static io.sealift.system.installation.Machine.await;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/upgrade.md with real apt, unattended-upgrades and systemd. The script {@code
 * machines/releases} makes the releases.
 */
class UpgradeIT {
  private static final String PAGE = "guides/upgrade.md";
  private static final String AGENT = "sealift-region-agent";
  private static final String SERVE = "sealift-serve";
  private static final String NEXT_PROGRAM = "sealift-common-900.";
  private static final String NEEDS_RESTART = "needs a restart";
  private static final String UPDATE = "apt-get update --error-on=any";
  private static final String SETTINGS =
      "cd /etc/sealift; ls -l *.properties serve.env; sha256sum *.properties serve.env";

  @TempDir private Path directory;

  @Test
  void aSignedRepositoryUpgradesAMachineAndReplacesItsKey() throws IOException {
    try (Lab lab = new Lab(directory)) {
      Machine office = startOffice(lab);
      serve(office, office, "north");

      assertThatThrownBy(() -> releases(lab, "publish", "office", "new"))
          .hasMessageContaining("does not carry the public key");
      releases(lab, "publish", "office", "new", "next.deb", "candidate.deb");
      assertThat(office.fail(UPDATE)).containsPattern("NO_PUBKEY|Missing key");
      assertThat(office.run("apt-cache policy sealift")).doesNotContain("900.0.0");

      releases(lab, "publish", "office", "old");
      upgrade(office, "sealift-kafka", "sealift-coordinator", AGENT);
      assertThatTheOldServerWorks(office);

      releases(lab, "publish", "office", "new");
      office.run("rm -r /var/lib/apt/lists/*", UPDATE, "systemctl restart " + SERVE);
      assertThat(program(office, SERVE)).contains(NEXT_PROGRAM);
      assertThat(status(office)).doesNotContain(NEEDS_RESTART);
    }
  }

  @Test
  void aBranchFollowsTheHeadOfficeDuringACopyAndGoesBackWithoutItsLink() throws IOException {
    try (Lab lab = new Lab(directory)) {
      Machine office = startOffice(lab);
      releases(lab, "publish", "branches", "old", "first.deb");
      Machine shop = lab.bootBehindNat("shop.example", Debian.withQemu());
      install(shop, "branches");
      office.run("sealift region add shop >/mnt/join");
      shop.run("$(cat /mnt/join)");
      office.run(
          "sealift image copy web --to shop --wait",
          "sealift region set shop --max-rate 64KiB",
          "head -c 64M /dev/urandom >/mnt/slow.raw; sealift image import /mnt/slow.raw",
          "sealift image copy slow --to shop");
      serve(office, shop, "shop");
      startAPassThatWaits(shop);
      awaitTheRunningCopy(office);

      releases(lab, "publish", "office", "old", "next.deb");
      upgrade(office, "sealift-kafka", "sealift-coordinator", AGENT);
      awaitTheRunningCopy(office);
      releases(lab, "publish", "branches", "old", "next.deb");
      upgrade(shop, AGENT);
      assertThatTheOldServerWorks(shop);
      shop.run("touch /mnt/go-on");
      await().untilAsserted(() -> shop.run("grep . /mnt/pass.exit"));
      shop.run("cat /mnt/pass.log; grep -x 0 /mnt/pass.exit");
      awaitTheRunningCopy(office);
      office.run("sealift region set shop --max-rate none");
      await().untilAsserted(() -> assertThat(jobs(office)).doesNotContain("RUNNING"));
      assertThat(jobs(office)).contains("SUCCEEDED").doesNotContain("FAILED");

      goBackWithoutTheLink(shop);
      office.run("sealift image copy web --region north --to shop --name again --wait");
    }
  }

  private static void goBackWithoutTheLink(Machine shop) throws IOException {
    String back =
        PageCommands.find(PAGE, "--allow-downgrades")
            .replaceFirst(
                "(?<=sealift=)[0-9.]+",
                Matcher.quoteReplacement("$(dpkg-deb --field /mnt/first.deb Version)"));
    String settings = shop.run(SETTINGS);
    shop.run(back.lines().findFirst().orElseThrow() + " --download-only");
    shop.cutLink();

    assertThat(shop.run("exec </dev/null", back)).doesNotContain(NEEDS_RESTART);

    await().untilAsserted(() -> shop.run("systemctl is-active " + AGENT));
    assertThat(program(shop, AGENT)).contains("sealift-common-").doesNotContain(NEXT_PROGRAM);
    assertThat(shop.run(SETTINGS)).isEqualTo(settings);
    assertThat(shop.run("systemctl list-units --state=active 'sealift-follow@*.timer'"))
        .contains("sealift-follow@web");
    await().untilAsserted(() -> assertThat(status(shop)).doesNotContain(NEEDS_RESTART));
    shop.restoreLink();
    await().untilAsserted(() -> shop.run("sealift image export slow --output slow.raw --force"));
    shop.run("cmp slow.raw /mnt/slow.raw", "unattended-upgrade");
    assertThat(program(shop, AGENT)).doesNotContain(NEXT_PROGRAM);
  }

  private static Machine startOffice(Lab lab) throws IOException {
    requirePrograms("gpg", "gpg-agent", "zip", "unzip");
    releases(lab, "derive");
    releases(lab, "publish", "office", "old", "first.deb");
    Machine office = lab.boot("north.example", Debian.withQemu());
    office.run("systemd-run python3 -m http.server --directory /mnt/www 80");
    await().untilAsserted(() -> office.run(": </dev/tcp/127.0.0.1/80"));
    install(office, "office");
    office.run(
        "sealift server init --host north.example --region north",
        "head -c 2M /dev/urandom >/mnt/web.raw; sealift image import /mnt/web.raw");
    return office;
  }

  private static void install(Machine machine, String repository) throws IOException {
    machine.run(
        Machine.QUICK_START,
        // The layer has only the files of unattended-upgrades, and Debian's mirror is out of reach.
        "cp /usr/share/unattended-upgrades/50unattended-upgrades /etc/apt/apt.conf.d",
        "rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*",
        "systemctl mask --now apt-daily.timer apt-daily-upgrade.timer",
        "if apt-config dump | grep -r force-conf - /etc/dpkg; then exit 1; fi",
        "cp /mnt/www/%s/sealift.asc .".formatted(repository),
        PageCommands.find(PAGE, "signed-by", "ADDRESS", "http://north.example/" + repository),
        PageCommands.find(PAGE, "Origins-Pattern"));
  }

  /** Nobody reads before the upgrade, so the server has not yet loaded the code for that. */
  private static void serve(Machine office, Machine host, String region) {
    office.run(
        "sealift account key-create administrator --allow pull --region %s >/mnt/host.login"
            .formatted(region));
    Branch.serveImages(host);
  }

  private static void startAPassThatWaits(Machine shop) {
    shop.run(
        """
        cat >/usr/local/bin/hook <<END
        #!/bin/sh
        touch /mnt/waits
        until [ -e /mnt/go-on ]; do sleep 1; done
        END
        chmod +x /usr/local/bin/hook
        systemd-run -E HOME=/root sh -c \\
          'sealift image follow web --run /usr/local/bin/hook >/mnt/pass.log 2>&1; echo $? >/mnt/pass.exit'
        """);
    await().untilAsserted(() -> shop.run("test -e /mnt/waits -o -e /mnt/pass.exit"));
    shop.run("cat /mnt/pass.log; test -e /mnt/waits");
  }

  private static void upgrade(Machine machine, String... units) {
    String kept = SETTINGS + "; systemctl show -P InvocationID " + SERVE;
    String before = machine.run(kept);

    String log = machine.run(UPDATE, "unattended-upgrade --verbose </dev/null");

    assertThat(machine.run("dpkg-query -Wf '${Status} ${Version}${Conffiles}' sealift").strip())
        .as(log)
        .isEqualTo("install ok installed 900.0.0");
    for (String unit : units) {
      await().untilAsserted(() -> machine.run("systemctl is-active " + unit));
      assertThat(program(machine, unit)).contains(NEXT_PROGRAM);
    }
    assertThat(machine.run(kept)).isEqualTo(before);
  }

  private static void assertThatTheOldServerWorks(Machine host) {
    await().untilAsserted(() -> assertThat(status(host)).contains(NEEDS_RESTART));
    host.run(
        "export SEALIFT_LOGIN=$(cat /mnt/host.login)",
        "id=$(sealift image show web --json | grep -oE '\"m-[a-z0-9]+' | head -1 | cut -c2-)",
        "qemu-img compare /mnt/web.raw nbd+unix:///$id/0?socket=/run/sealift/images.sock");
    assertThat(program(host, SERVE)).doesNotContain(NEXT_PROGRAM);
    for (String command :
        List.of(
            "cat /var/log/unattended-upgrades/*dpkg.log",
            "journalctl -u " + SERVE,
            "sealift doctor || true")) {
      assertThat(host.run(command)).contains(NEEDS_RESTART);
    }
  }

  private static void awaitTheRunningCopy(Machine office) {
    await().untilAsserted(() -> assertThat(jobs(office)).contains("RUNNING"));
  }

  private static String jobs(Machine office) {
    return office.run("sealift job list --json");
  }

  private static String status(Machine host) {
    return host.run("systemctl show -P StatusText " + SERVE);
  }

  private static String program(Machine machine, String unit) {
    return machine.run("xargs -0 </proc/$(systemctl show -P MainPID %s)/cmdline".formatted(unit));
  }

  private static void releases(Lab lab, String... arguments) {
    Stream<String> script =
        Stream.of("src/test/resources/machines/releases", lab.shared().toString());
    Shell.run(Map.of(), Stream.concat(script, Stream.of(arguments)).toArray(String[]::new));
  }
}
