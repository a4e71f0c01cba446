package io.sealift.system.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two idle sites: one behind a normal router, and one behind a router that forgets. */
class IdleRoutersIT {
  /** It contains one of the checks that a resting agent makes every five minutes. */
  private static final Duration WINDOW = Duration.ofMinutes(Long.getLong("sealift.minutes", 5));

  /** The last connection of the agent's start ends after five minutes. */
  private static final Duration UNTIL_REST = Duration.ofSeconds(310);

  private static final String NORMAL = "normal";
  private static final String FORGETFUL = "forgetful";

  @Test
  @Timeout(2 * 3600)
  void anIdleSiteIsCheapAndStaysReachable(@TempDir Path work) throws IOException {
    try (Routers routers = new Routers(work)) {
      routers.startOffice();
      routers.publish("web");
      routers.command("site", NORMAL, 2);
      routers.command("site", FORGETFUL, 3);
      routers.command("forget", FORGETFUL, 30);
      routers.join(NORMAL);
      routers.join(FORGETFUL);
      pass(UNTIL_REST);

      int logged = routers.log(FORGETFUL, "region-agent").length();
      double normal = -megabytesAMonth(routers, NORMAL);
      double forgetful = -megabytesAMonth(routers, FORGETFUL);
      pass(WINDOW);
      normal += megabytesAMonth(routers, NORMAL);
      forgetful += megabytesAMonth(routers, FORGETFUL);
      System.out.printf("figure: MB a month: normal %.0f, forgetful %.0f%n", normal, forgetful);

      assertThat(routers.on(Routers.OFFICE, "sealift status --json || true"))
          .contains("problems")
          .doesNotContain("NO_AGENT", "RECONNECTING");
      routers.on(Routers.OFFICE, "time timeout 90 sealift image copy web --to forgetful --wait");
      assertThat(routers.log(FORGETFUL, "region-agent").substring(logged)).doesNotContain("WARN");
      // The rest of the 250 and 500 MB is for hourly reports and daily probes.
      assertThat(normal).isLessThan(220);
      assertThat(forgetful).isLessThan(450);
    }
  }

  private static double megabytesAMonth(Routers routers, String site) {
    return Double.parseDouble(routers.command("bytes", site))
        / 1e6
        * Duration.ofDays(30).dividedBy(WINDOW);
  }

  private static void pass(Duration time) {
    Awaitility.await().forever().pollDelay(time).until(() -> true);
  }
}
