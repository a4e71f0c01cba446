package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sealift.model.RegionId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicsTest {
  private static final List<RegionId> REGIONS =
      List.of(new RegionId("agents"), new RegionId("north"));

  @ParameterizedTest
  @ValueSource(strings = {"sealift.staging.", "sealift-", "team_a_", "agents.", "sealift.journal."})
  void anInstallationOwnsAllOfItsTopicsAndNoneOfAnother(String prefix) {
    Topics other = new Topics(prefix);

    assertThat(TopicDescription.names(other, REGIONS))
        .allMatch(other::owns)
        .noneMatch(Topics.DEFAULT::owns);
    assertThat(TopicDescription.names(Topics.DEFAULT, REGIONS)).noneMatch(other::owns);
    for (RegionId region : REGIONS) {
      assertThat(Topics.regionOf(other.reports(region))).isEqualTo(region);
      assertThat(Topics.isRegistrations(other.agents(region))).isTrue();
      assertThat(Topics.isRegistrations(other.reports(region))).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "staging", ".", "a b.", "__x.", "sealift.job-events.", "sealift.views.x."})
  void aPrefixThatCouldCollideIsRefused(String prefix) {
    assertThatIllegalArgumentException().isThrownBy(() -> new Topics(prefix));
  }
}
