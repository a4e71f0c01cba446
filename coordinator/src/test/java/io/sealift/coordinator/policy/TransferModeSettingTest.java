package io.sealift.coordinator.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.policy.CatalogPolicy.TagInheritance;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.config.ConfigType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferModeSettingTest {
  @ParameterizedTest
  @CsvSource({
    "bank, north, south, PLAIN",
    "web, north, south, COMPACT",
    "web, south, north, FULL",
  })
  void theFirstRuleThatFitsACopyCounts(
      AccountId account, RegionId from, RegionId to, TransferMode expected) {
    CatalogPolicy policy =
        new CatalogPolicy(
            TagInheritance.INHERITED,
            1,
            1,
            1,
            Set.of(),
            ConfigType.listOf(TransferModeSetting.TYPE)
                .parser()
                .apply("bank=plain, north>south=compact, full"));

    assertThat(policy.transfer(account, from, to)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"plain, AUTO", "plain, COMPACT", "full, PLAIN"})
  void aRequestCannotShowMoreThanTheSetting(String setting, TransferMode wanted) {
    RegionId north = new RegionId("north");
    AccountId acme = new AccountId("acme");
    CatalogPolicy policy =
        new CatalogPolicy(
            CatalogPolicy.TagInheritance.INHERITED,
            1,
            1,
            1,
            Set.of(),
            List.of(TransferModeSetting.TYPE.parser().apply(setting)));

    assertThatThrownBy(() -> policy.transfer(acme, north, north, Optional.of(wanted)))
        .hasMessageContaining("copy.transfer allows only");
    assertThat(policy.transfer(acme, north, north, Optional.of(TransferMode.FULL)))
        .isEqualTo(TransferMode.FULL);
  }
}
