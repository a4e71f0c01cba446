package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the processor time of {@code image follow} at rest, and how soon it notices a release.
 */
@Tag("measurement")
class IdleHostIT {
  private static final double MAX_SHARE_OF_A_CORE = 0.015;
  private static final int MEASURED_SECONDS = 120;
  private static final int HOUR_SECONDS = 3600;
  private static final String WATCHER = "sealift-follow@watcher";
  private static final String PASS = "sealift-follow@till-_-proxmox";
  private static final String START_PASS = "systemctl start " + PASS;
  private static final String FOLLOW = "sealift image follow 'till-*' --into proxmox:files";

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aHostAtRestUsesLittleOfACoreButNoticesARelease(@TempDir Path directory) throws IOException {
    try (Lab lab = new Lab(directory)) {
      FollowingMachine shop = FollowingMachine.boot(lab);
      shop.machine()
          .run("rm /etc/systemd/system/sealift-.service.d/quick.conf", "systemctl daemon-reload");
      shop.host(FOLLOW);

      assertThat(shareOfACore(shop, 1, 1)).isLessThan(MAX_SHARE_OF_A_CORE);
      assertThat(shareOfACore(shop, 2, 20)).isLessThan(MAX_SHARE_OF_A_CORE);
      for (int release = 0; release < 3; release++) {
        assertThat(secondsUntilAPassStarts(shop)).isLessThan(60);
      }
    }
  }

  /**
   * Adds these names. Each hour has one start of the watcher and one pass, so both are included.
   */
  private static double shareOfACore(FollowingMachine shop, int firstName, int lastName) {
    for (int name = firstName; name <= lastName; name++) {
      shop.machine()
          .run(
              "head -c 1M /dev/urandom >till.raw",
              "sealift image import till.raw --region north --name till-" + name);
    }
    // The first start may only wait for a pass that began before the last import.
    shop.host("systemctl stop " + WATCHER, START_PASS, START_PASS);
    double pass =
        Double.parseDouble(
            shop.host(
                "TIMEFORMAT='%U %S'",
                "{ time %s --once >/dev/null 2>&1; } 2>&1 | awk '{ print $1 + $2 }'"
                    .formatted(FOLLOW)));
    shop.host("systemctl restart " + WATCHER, "sleep 20");
    double start = watcherSeconds(shop);
    shop.host("sleep " + MEASURED_SECONDS);
    double share =
        (watcherSeconds(shop) - start) / MEASURED_SECONDS + (start + pass) / HOUR_SECONDS;
    System.out.printf(
        "figure: %d names: %.2f %% of a core; a pass takes %.1f CPU s%n",
        lastName, 100 * share, pass);
    return share;
  }

  /** Counts from the start of the import, so the result is an upper bound. */
  private static int secondsUntilAPassStarts(FollowingMachine shop) {
    String lastStart = "$(systemctl show -P ExecMainStartTimestampMonotonic %s)".formatted(PASS);
    int seconds =
        Integer.parseInt(
            shop.machine()
                .run(
                    "head -c 1M /dev/urandom >till.raw",
                    "before=%s; SECONDS=0".formatted(lastStart),
                    "sealift image import till.raw --region north --name till-1 >/dev/null 2>&1",
                    "while [ %s = $before ] && [ $SECONDS -lt 180 ]; do sleep 0.5; done"
                        .formatted(lastStart),
                    "echo $SECONDS")
                .strip());
    System.out.printf("figure: a pass starts %d s after the import began%n", seconds);
    shop.host(START_PASS);
    return seconds;
  }

  /** Adds the fields utime, stime, cutime and cstime of proc_pid_stat(5), which count in 10 ms. */
  private static double watcherSeconds(FollowingMachine shop) {
    return Double.parseDouble(
        shop.host(
            "pid=$(systemctl show -P MainPID %s)".formatted(WATCHER),
            "grep -q java /proc/$pid/comm",
            "awk '{ print ($14 + $15 + $16 + $17) / 100 }' /proc/$pid/stat"));
  }
}
