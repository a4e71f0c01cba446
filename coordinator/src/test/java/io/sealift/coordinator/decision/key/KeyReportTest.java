package io.sealift.coordinator.decision.key;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.ProtectKey;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.ReadableTime;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is believed of an agent's description of a key, and what follows from it. */
class KeyReportTest {
  private final FakeRegions cluster = new FakeRegions();

  private static ReportMessage.KeyChanged told(
      FakeRegions cluster, KeyDescription key, KeyState state, int version) {
    TaskHeader own = new TaskHeader(new TaskId("t-own"), 1, new CopyJobId("j-own"), SOUTH);
    List<Instant> madeAt = Collections.nCopies(version - 1, cluster.now);
    return new ReportMessage.KeyChanged(
        own,
        new AttemptId("a-own"),
        new AgentId("south-1"),
        new KeyDescription(
            key.keyId(),
            SOUTH,
            key.owner(),
            state,
            version,
            key.description(),
            key.createdAt(),
            Optional.empty(),
            Optional.of(new KeyRotation(madeAt, Optional.empty(), Optional.empty())),
            0));
  }

  @Test
  void aVersionThatTheKeyServiceMadeByItselfIsBelievedAndNothingElseOfItsReport() {
    KeyId id = cluster.key(ACME, SOUTH);
    cluster.accepted(ACME, new Command.ChangeKey(id.value(), KeyAction.DISABLE, Optional.empty()));
    cluster.perform(cluster.take(TaskMessage.ChangeKey.class));
    KeyDescription key = cluster.key(id).orElseThrow().description();

    cluster.report(told(cluster, key, KeyState.ENABLED, 3));
    KeyDescription grown = cluster.key(id).orElseThrow().description();
    assertThat(grown.version()).isEqualTo(3);
    assertThat(grown.state()).isEqualTo(KeyState.DISABLED);

    cluster.report(told(cluster, key, KeyState.ENABLED, 2));
    assertThat(cluster.key(id).orElseThrow().description()).isEqualTo(grown);
  }

  @Test
  void theEndOfAKeyChangeTellsWhatItCloses() {
    KeyId key = cluster.key(ACME, SOUTH);
    cluster.creating(
        copy("t", cluster.image(0), to(SOUTH, Optional.of(true), Optional.of(key.value()))), ACME);
    CopyJobId operation =
        cluster.accepted(
            ACME, new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));

    cluster.perform(cluster.take(TaskMessage.ChangeKey.class));

    assertThat(cluster.operation(operation).result())
        .contains(
            "key %s, version 1, is disabled; 1 running copy was stopped, 0 images cannot be"
                    .formatted(key)
                + " used until the key is enabled");
  }

  @Test
  void theEndOfAScheduledDeletionTellsHowToUndoOrMoveIt() {
    String key = cluster.key(ACME, SOUTH).value();
    CopyJobId operation =
        cluster.accepted(
            ACME, new Command.ChangeKey(key, KeyAction.SCHEDULE_DELETION, Optional.of(7)));
    Instant deletion = cluster.now.plus(Duration.ofDays(7));

    cluster.report(
        new ReportMessage.KeyChanged(
            cluster.take(TaskMessage.ChangeKey.class).head(),
            cluster.attempt(),
            new AgentId("south-1"),
            new KeyDescription(
                new KeyId(key),
                SOUTH,
                Optional.of(ACME),
                KeyState.PENDING_DELETION,
                1,
                "",
                cluster.now,
                Optional.of(deletion),
                Optional.empty(),
                1)));

    assertThat(cluster.operation(operation).result().orElseThrow())
        .contains("will be lost at " + ReadableTime.utc(deletion))
        .endsWith("sealift key cancel-deletion " + key);
    assertThat(
            cluster.refusal(
                ACME, new Command.ChangeKey(key, KeyAction.SCHEDULE_DELETION, Optional.of(8))))
        .contains("already scheduled for " + ReadableTime.utc(deletion));
    cluster.done(ACME, new Command.ChangeKey(key, KeyAction.SCHEDULE_DELETION, Optional.of(7)));
  }

  @Test
  void aKeyIsEitherProtectedOrScheduledForDeletion() {
    String key = cluster.key(ACME, SOUTH).value();
    ProtectKey protect = new ProtectKey(key, true, Optional.empty());
    Command deletion = new Command.ChangeKey(key, KeyAction.SCHEDULE_DELETION, Optional.of(7));
    cluster.done(ACME, protect);
    assertThat(cluster.refusal(ACME, deletion)).contains("is protected against deletion");

    cluster.done(ACME, new ProtectKey(key, false, Optional.empty()));
    cluster.done(ACME, deletion);

    assertThat(cluster.refusal(ACME, protect)).endsWith("is still running, or waits for an agent");
    cluster.work();
    assertThat(cluster.refusal(ACME, protect)).endsWith("is scheduled for deletion");
  }

  @Test
  void aRefusedChangeOfAKeyNamesTheFieldAndTheReason() {
    String key = cluster.key(ACME, SOUTH).value();

    assertThat(cluster.refusal(ACME, new Command.SetKeyRotation(key, Optional.of(60L))))
        .isEqualTo("INVALID rotationSeconds: must be 604800 to 63072000, not 60");
    assertThat(cluster.refusal(ACME, new Command.DescribeKey(key, "x".repeat(8193))))
        .isEqualTo("INVALID description: must have at most 8192 characters, has 8193");
    assertThat(cluster.refusal(ACME, new Command.DescribeKey("key-none", "x")))
        .isEqualTo("NOT_FOUND keyId: no such key");
    assertThat(
            cluster.refusal(ACME, new Command.ChangeKey(key, KeyAction.DESCRIBE, Optional.empty())))
        .isEqualTo("INVALID action: must not be DESCRIBE");
    cluster.accepted(ACME, new Command.ChangeKey(key, KeyAction.DISABLE, Optional.empty()));
    cluster.perform(cluster.take(TaskMessage.ChangeKey.class));
    assertThat(
            cluster.refusal(ACME, new Command.ChangeKey(key, KeyAction.ROTATE, Optional.empty())))
        .startsWith("CONFLICT keyId: key ")
        .endsWith(" is not enabled");
  }
}
