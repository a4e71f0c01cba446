package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ShareGroupLimitsTest {
  @Test
  void kafkasDefaultsAreNamedWithWhatToSet() {
    Map<String, String> defaults =
        Map.of("group.share.max.size", "200", "group.share.max.share.sessions", "2000");

    assertThat(ShareGroupLimits.problems("2", defaults, 200))
        .containsExactlyInAnyOrder(
            "broker 2: group.share.max.size is 200, so some agents may get no work; set it to 1000"
                + " and restart",
            "broker 2: group.share.max.share.sessions is 2000, so some agents may get no work; set"
                + " it to 3000 and restart");
  }

  @Test
  void brokersWithEnoughAreNotNamed() {
    assertThat(
            ShareGroupLimits.problems(
                "1",
                Map.of("group.share.max.size", "1000", "group.share.max.share.sessions", "2000"),
                100))
        .isEmpty();
  }
}
