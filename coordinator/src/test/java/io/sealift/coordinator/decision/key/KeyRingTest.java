package io.sealift.coordinator.decision.key;

import static io.sealift.coordinator.TestCommands.complete;
import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Operation.Effect;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.SealId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.KeyRingDifferences.MissingKey;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.KeyRingChecked;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WrappedKey;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which key ring belongs to a region, and what follows if it differs from the journal. */
class KeyRingTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final AgentId AGENT = new AgentId("agent-a");
  private static final KeyRingId RING = new KeyRingId("kr-1");
  private static final KeyRingDifferences IN_ORDER = ring(RING);

  private final FakeRegions cluster = new FakeRegions();
  private KeyId key;
  private Image plain;
  private Image first;
  private Image second;

  @BeforeEach
  void imagesUnderTwoVersionsOfAKey() {
    new BatchChanges(cluster.state, cluster.now)
        .put(new Account(ROOT, AccountRole.ADMINISTRATOR, List.of(), cluster.now));
    report(AGENT, IN_ORDER);
    key = cluster.key(ACME, NORTH);
    report(AGENT, newer(KeyState.ENABLED, 1));
    plain = cluster.image(0);
    first = imageUnder(1);
    second = imageUnder(2);
  }

  private Image imageUnder(int version) {
    CopyJobId job =
        cluster.accepted(
            ACME,
            submitImport(
                cluster.importRequest("v" + version, Optional.of(true), Optional.of(key.value()))));
    TaskMessage.PrepareTarget task = cluster.take(TaskMessage.PrepareTarget.class);
    PreparedSnapshot prepared =
        new PreparedSnapshot(
            task.snapshots().get(0).snapshotId(),
            new SealId(SealId.PREFIX + version),
            new WrappedKey(key, version, "wrapped"));
    cluster.report(
        new ReportMessage.TargetPrepared(task.head(), cluster.attempt(), AGENT, List.of(prepared)));
    cluster.done(ACME, complete(cluster.target(job, NORTH)));
    cluster.work();
    return cluster.image(cluster.target(job, NORTH));
  }

  private static KeyRingDifferences ring(KeyRingId id, MissingKey... missing) {
    return new KeyRingDifferences(id, List.of(missing), List.of(), List.of());
  }

  private KeyRingDifferences outdated() {
    return ring(RING, new MissingKey(key, List.of(2)));
  }

  private KeyRingDifferences newer(KeyState state, long revision) {
    KeyDescription described =
        new KeyDescription(
            key,
            NORTH,
            Optional.of(ACME),
            state,
            2,
            "",
            cluster.now,
            Optional.of(cluster.now.plusSeconds(60))
                .filter(at -> state == KeyState.PENDING_DELETION),
            Optional.of(new KeyRotation(List.of(cluster.now), Optional.empty(), Optional.empty())),
            revision);
    return new KeyRingDifferences(RING, List.of(), List.of(), List.of(described));
  }

  private void report(AgentId agent, KeyRingDifferences ring) {
    cluster.report(
        new KeyRingChecked(
            agent,
            NORTH,
            known().givenUpAt(),
            Optional.of(ring),
            Optional.empty(),
            false,
            Optional.empty(),
            false));
  }

  private void refusedToStart() {
    cluster.report(
        new KeyRingChecked(
            AGENT,
            NORTH,
            known().givenUpAt(),
            Optional.empty(),
            Optional.of(new UntrustedText("no ring")),
            true,
            Optional.empty(),
            false));
  }

  private KeyRingRecord known() {
    return KeyRingRecord.of(cluster.state, NORTH);
  }

  private KeyState keyState() {
    return cluster.key(key).orElseThrow().description().state();
  }

  private Operation accept(Effect effect) {
    return cluster.operation(
        cluster.accepted(ROOT, new Command.AcceptKeyRing(NORTH.value(), effect)));
  }

  /** Also checks that lists agree, in the live state and after replays in both directions. */
  private void assertStatuses(ImageStatus... expected) {
    List<ImageId> ids = Stream.of(plain, first, second).map(Image::imageId).toList();
    ClusterState forward = new ClusterState();
    ClusterState backward = new ClusterState();
    cluster.state.entities().forEach(forward::apply);
    cluster.state.entities().descendingMap().forEach(backward::apply);
    for (ClusterState state : List.of(cluster.state, forward, backward)) {
      assertThat(
              ids.stream().map(id -> ImageStatusResolver.of(state, state.image(id).orElseThrow())))
          .containsExactly(expected);
      for (ImageStatus status : ImageStatus.values()) {
        assertThat(
                state.images().seenBy(ACME, NORTH, Set.of(ImageIndex.Relation.OWN), Set.of(status)))
            .allMatch(image -> ImageStatusResolver.of(state, image) == status)
            .hasSize(Collections.frequency(List.of(expected), status));
      }
    }
  }

  @Test
  void anOutdatedRingAffectsOnlyTheImagesOfItsMissingVersionsUntilTheNewestIsBack() {
    report(AGENT, outdated());

    assertStatuses(ImageStatus.AVAILABLE, ImageStatus.AVAILABLE, ImageStatus.KEY_MISSING);
    assertThat(cluster.refusal(ACME, new Command.SubmitCopy(copy("t", second, to(SOUTH)))))
        .endsWith("KEY_MISSING: the key ring of region north-1 is outdated and lacks its key");
    assertThat(
            cluster.refusal(
                ACME, new Command.ChangeKey(key.value(), KeyAction.ROTATE, Optional.empty())))
        .contains("the key ring of region north-1 is outdated");
    assertThat(
            cluster.refusal(
                ACME,
                new Command.CreateKey(
                    NORTH.value(), Optional.empty(), Optional.empty(), Optional.empty())))
        .contains("is outdated");

    report(AGENT, IN_ORDER);

    assertStatuses(ImageStatus.AVAILABLE, ImageStatus.AVAILABLE, ImageStatus.AVAILABLE);
  }

  @Test
  void eachChangeOfARingsConditionIsAnnouncedOnce() {
    report(AGENT, outdated());
    assertThat(events()).containsExactly("io.sealift.key-ring.outdated");
    report(AGENT, outdated());
    assertThat(events()).isEmpty();
    report(AGENT, ring(new KeyRingId("kr-2")));
    assertThat(events()).containsExactly("io.sealift.key-ring.missing");
    accept(Effect.TELL);
    assertThat(events()).isEmpty();
    accept(Effect.ADD);
    assertThat(events()).containsExactly("io.sealift.key-ring.in-order");
  }

  private List<String> events() {
    return cluster.last.events().stream().map(JobEventMessage::type).toList();
  }

  @Test
  void anotherRingIsNeverTakenForTheRegions() {
    report(AGENT, ring(new KeyRingId("kr-2")));

    assertThat(known().ringId()).contains(RING);
    assertStatuses(ImageStatus.KEY_MISSING, ImageStatus.KEY_MISSING, ImageStatus.KEY_MISSING);
  }

  @Test
  void anAgentThatDoesNotStartChangesNothingWhileAnotherRuns() {
    cluster.agent(NORTH, "agent-b", 1, 1);

    refusedToStart();

    assertThat(known().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
  }

  @Test
  void aProblemStaysWhileItsAgentRuns() {
    AgentId other = new AgentId("agent-b");
    cluster.agent(NORTH, AGENT.value(), 1, 1);
    report(AGENT, outdated());

    report(other, IN_ORDER);
    assertThat(known().condition()).isEqualTo(KeyRingCondition.OUTDATED);

    cluster.pass(Duration.ofMinutes(1));
    report(other, IN_ORDER);
    assertThat(known().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
  }

  @Test
  void givingUpAnOutdatedRingLosesExactlyWhatItsDryRunListed() {
    report(AGENT, outdated());

    assertThat(((Operation.KeyRingReplacement) accept(Effect.TELL).kind()).lines())
        .endsWith(
            "version 2 of key %s of account acme would be lost".formatted(key),
            "image %s (web:3) of account acme would be lost".formatted(second.imageId()));
    assertStatuses(ImageStatus.AVAILABLE, ImageStatus.AVAILABLE, ImageStatus.KEY_MISSING);

    accept(Effect.ADD);
    cluster.report(
        new KeyRingChecked(
            AGENT,
            NORTH,
            Optional.empty(),
            Optional.of(outdated()),
            Optional.empty(),
            false,
            Optional.empty(),
            false));

    assertStatuses(ImageStatus.AVAILABLE, ImageStatus.AVAILABLE, ImageStatus.LOST);
    assertThat(known().condition()).as("after a late report").isEqualTo(KeyRingCondition.IN_ORDER);
    assertThat(cluster.key(key).orElseThrow().lostVersions()).containsExactly(2);
  }

  @Test
  void afterAMissingRingWasGivenUpTheRegionTakesTheNextOne() {
    CopyJobId running = cluster.creating(copy("t", plain, to(SOUTH)), ACME).jobId();
    refusedToStart();

    accept(Effect.ADD);
    report(AGENT, ring(new KeyRingId("kr-2")));

    assertStatuses(ImageStatus.LOST, ImageStatus.LOST, ImageStatus.LOST);
    assertThat(cluster.key(key)).isEmpty();
    assertThat(cluster.target(running, SOUTH).state()).isInstanceOf(TargetState.CreateFailed.class);
    assertThat(known().ringId()).contains(new KeyRingId("kr-2"));
  }

  @Test
  void onlyAnAdministratorGivesUpARingAndOnlyOneWithAProblem() {
    Command accept = new Command.AcceptKeyRing(NORTH.value(), Effect.ADD);

    assertThat(cluster.refusal(ROOT, accept)).endsWith("is neither missing nor outdated");
    refusedToStart();
    assertThat(cluster.refusal(ACME, accept)).startsWith("FORBIDDEN");
  }

  @Test
  void theImagesOfADisabledKeySaySoAndLostOnesAreCounted() {
    report(AGENT, outdated());
    accept(Effect.ADD);

    CopyJobId operation =
        cluster.accepted(
            ACME, new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));
    cluster.work();

    assertStatuses(ImageStatus.AVAILABLE, ImageStatus.KEY_DISABLED, ImageStatus.LOST);
    assertThat(cluster.operation(operation).result().orElseThrow())
        .contains("2 images cannot be used");
    assertThat(cluster.refusal(ACME, new Command.VerifyImage(first.imageId())))
        .endsWith("is not available but KEY_DISABLED: its key is disabled");
  }

  @Test
  void aDeletionThatOnlyTheNewerRingKnowsEntersTheJournal() {
    report(AGENT, newer(KeyState.PENDING_DELETION, 2));

    assertThat(keyState()).isEqualTo(KeyState.PENDING_DELETION);
  }

  @Test
  void aDeletionThatTheNewerRingHasCancelledOnlyDisablesTheKey() {
    report(AGENT, newer(KeyState.PENDING_DELETION, 2));

    report(AGENT, newer(KeyState.ENABLED, 3));

    assertThat(keyState()).isEqualTo(KeyState.DISABLED);
    assertThat(cluster.key(key).orElseThrow().description().revision())
        .as("so the ring follows")
        .isEqualTo(4);
  }

  @Test
  void aKeyThatTheRingHasDestroyedIsGoneButTheRingIsInOrder() {
    report(AGENT, new KeyRingDifferences(RING, List.of(), List.of(key), List.of()));
    report(AGENT, newer(KeyState.DISABLED, 9));

    assertStatuses(ImageStatus.AVAILABLE, ImageStatus.KEY_MISSING, ImageStatus.KEY_MISSING);
    assertThat(known().condition()).isEqualTo(KeyRingCondition.IN_ORDER);
    assertThat(
            cluster.refusal(
                ACME,
                new Command.ChangeKey(key.value(), KeyAction.CANCEL_DELETION, Optional.empty())))
        .endsWith("no such key");
  }

  @Test
  void agentsMayDestroyKeysOnlyAfterTheRestoreIsConfirmed() {
    BatchChanges changes = new BatchChanges(cluster.state, cluster.now);
    changes.put(new Restore(cluster.now, List.of(NORTH), false, 0, Optional.empty()));
    assertThat(KeyDirectiveFactory.all(cluster.state))
        .endsWith(
            new KeyRingAccepted(
                NORTH, Optional.of(RING), Optional.empty(), true, false, true, List.of(), false));

    changes.remove(Restore.KEY);
    assertThat(KeyDirectiveFactory.changed(changes))
        .containsExactly(
            new KeyRingAccepted(
                NORTH, Optional.of(RING), Optional.empty(), true, true, true, List.of(), false));
  }

  @Test
  void aReplacedMachineKeepsOnlyTheRingThatItsBackupBrings() {
    cluster.pass(Duration.ofMinutes(5));
    cluster.done(ROOT, new RegionCommand.ReplaceMachine(NORTH, 1, true, Optional.of(RING)));
    assertThat(known().ringId()).contains(RING);
    assertThat(known().givenUpAt()).isEmpty();

    cluster.pass(Duration.ofMinutes(5));
    cluster.done(ROOT, new RegionCommand.ReplaceMachine(NORTH, 1, true, Optional.empty()));
    assertThat(known().ringId()).isEmpty();
  }

  @Test
  void onlyTheSignerOfTheRegionsOwnRingCountsAndItOutlivesTheRing() {
    Map.of(IN_ORDER, "own", ring(new KeyRingId("kr-2")), "other")
        .forEach((ring, signer) ->
            cluster.report(
                new KeyRingChecked(
                    AGENT,
                    NORTH,
                    Optional.empty(),
                    Optional.of(ring),
                    Optional.empty(),
                    false,
                    Optional.of(signer),
                    false)));

    refusedToStart();
    accept(Effect.ADD);
    assertThat(BackupSigners.of(cluster.state, NORTH).with(RING, "later").signers())
        .isEqualTo(Map.of(RING.value(), "own"));
  }
}
