package io.sealift.coordinator.policy.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.model.KeyId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** One account cannot fill the key ring of a region. */
class KeyRingQuotaTest {
  private final FakeRegions cluster = new FakeRegions();
  private final KeyId key = cluster.key(FakeRegions.ACME, FakeRegions.NORTH);

  private static Command create(String region, String description) {
    return new Command.CreateKey(
        region, Optional.of(description), Optional.empty(), Optional.empty());
  }

  @Test
  void keysThatAreBeingCreatedCount() {
    for (int i = 1; i < 500; i++) {
      cluster.accepted(FakeRegions.ACME, create("north-1", ""));
    }

    assertThat(cluster.refusal(FakeRegions.ACME, create("north-1", ""))).contains("has 500 keys");
    cluster.accepted(FakeRegions.ACME, create("south-1", ""));
    cluster.accepted(FakeRegions.ACME, new Command.DescribeKey(key.value(), "still possible"));
  }

  @Test
  void aKeyHasAtMostAHundredAliases() {
    for (int i = 0; i < 100; i++) {
      cluster.done(FakeRegions.ACME, alias("alias/a" + i));
    }

    assertThat(cluster.refusal(FakeRegions.ACME, alias("alias/more"))).contains("100 aliases");
  }

  private Command alias(String name) {
    return new CatalogCommand.PutAlias(
        "north-1", name, key.value(), CatalogCommand.ExistingAlias.REFUSED);
  }

  @Test
  void descriptionsShareALimit() {
    String text = "x".repeat(8000);
    for (int i = 0; i < 16; i++) {
      cluster.accepted(FakeRegions.ACME, create("north-1", text));
    }

    assertThat(cluster.refusal(FakeRegions.ACME, create("north-1", text))).contains("in total");
    assertThat(cluster.refusal(FakeRegions.ACME, new Command.DescribeKey(key.value(), text)))
        .contains("in total");
    cluster.accepted(FakeRegions.ACME, create("north-1", ""));
  }
}
