package io.sealift.coordinator.policy.copy;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.decision.EcsCommands;
import io.sealift.coordinator.decision.EcsCommands.CopyImageRequest;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.CatalogPolicy.TagInheritance;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.CopyTargetRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Copies into a region that encrypts everything, here the south, and into one that does not. */
class DefaultEncryptionTest {
  private static final Optional<Boolean> PLAIN = Optional.of(false);
  private static final Optional<Boolean> NOT_SAID = Optional.empty();

  private final FakeRegions cluster = new FakeRegions(policy());
  private final Image source = cluster.image(0, 1);
  private int tokens;

  private static EnginePolicy policy() {
    Set<RegionId> regions = Set.of(NORTH, SOUTH, WEST);
    return TestPolicies.withCatalog(
        TestPolicies.defaults(regions),
        new CatalogPolicy(
            TagInheritance.INHERITED, 2L << 40, 100_000, 50, Set.of(SOUTH), List.of()));
  }

  private SubmitCopy copyImage(RegionId target, Optional<Boolean> encrypted) {
    return EcsCommands.copyImage(
        new CopyImageRequest(
            NORTH.value(),
            source.imageId().value(),
            target.value(),
            Optional.empty(),
            Optional.empty(),
            encrypted,
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            "token-" + ++tokens));
  }

  private SubmitCopy copySnapshot(RegionId target, Optional<Boolean> encrypted) {
    return EcsCommands.copySnapshot(
        NORTH.value(),
        source.snapshots().get(0).value(),
        to(target, encrypted, Optional.empty()),
        "token-" + ++tokens);
  }

  private CreateStack createStack(CopyTargetRequest... targets) {
    return new CreateStack(
        new StackRequest(
            "everywhere",
            FakeRegions.copy("token-" + ++tokens, source, targets),
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            OnFailure.KEEP,
            Map.of(),
            Optional.empty()));
  }

  private void refused(Command command) {
    CommandOutcome outcome = cluster.command(ACME, command);
    RpcException error = EcsCommands.error(command, outcome.refusal().orElseThrow());
    assertThat(error.code()).isEqualTo("InvalidEncrypted.NotMatchDiskDefaultEncryption");
    assertThat(error.reason())
        .isEqualTo(
            "The specified parameter Encrypted not match for your account default encryption"
                + " settings.");
  }

  private TargetCopy only(RegionId region) {
    return cluster.state.openWork().openTargets().stream()
        .filter(target -> target.region().equals(region))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aPlainCopyIsRefusedByTheInterfacesAndNothingIsMade() {
    refused(copyImage(SOUTH, PLAIN));
    refused(copySnapshot(SOUTH, PLAIN));
    refused(createStack(to(WEST, NOT_SAID, Optional.empty()), to(SOUTH, PLAIN, Optional.empty())));
    assertThat(
            cluster.refusal(
                ACME,
                new SubmitCopy(
                    FakeRegions.copy("t-1", source, to(SOUTH, PLAIN, Optional.empty())))))
        .isEqualTo(
            "INVALID targets[0].encrypt: region %s needs a key other than the default one", SOUTH);
    assertThat(cluster.state.openWork().openTargets()).isEmpty();
  }

  @Test
  void aCopyThatDoesNotSayIsEncryptedThere() {
    cluster.done(ACME, copyImage(SOUTH, NOT_SAID));

    assertThat(only(SOUTH).keyReference()).isEqualTo(KeyReference.SERVICE);
  }

  @Test
  void aNativeRequestThatDoesNotSayIsEncryptedThereToo() {
    cluster.done(ACME, new SubmitCopy(FakeRegions.copy("t-1", source, to(SOUTH), to(WEST))));

    assertThat(only(SOUTH).keyReference()).isEqualTo(KeyReference.SERVICE);
    assertThat(only(WEST).keyReference()).isEqualTo(KeyReference.DEFAULT);
  }

  @Test
  void elsewhereAPlainCopyStaysPlain() {
    cluster.done(ACME, copyImage(WEST, PLAIN));
    cluster.done(ACME, copySnapshot(WEST, NOT_SAID));

    assertThat(cluster.state.openWork().openTargets())
        .extracting(TargetCopy::keyReference)
        .containsOnly(KeyReference.DEFAULT);
  }
}
