package io.sealift.agent;

import static io.sealift.agent.TwoVersions.BLOCK;
import static io.sealift.agent.TwoVersions.KEPT;
import static io.sealift.agent.TwoVersions.NEW;
import static io.sealift.agent.TwoVersions.OLD;
import static io.sealift.agent.TwoVersions.SMALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.PatchTable;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.transfer.AgentSigner;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.agent.transfer.SegmentResponseBody;
import io.sealift.model.AgentId;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.TransferTicket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets a patch, and who can open it. */
@Tag("gate")
class PatchAccessTest extends WithTwoVersions {
  private static final int HEAD = PatchTable.length(SMALL, 0);
  private static final Optional<TransferTicket.PatchBase> PAIR =
      Optional.of(new TransferTicket.PatchBase(OLD, Optional.of(KEPT)));

  private final byte[] other = TwoVersions.random((int) SMALL.sizeBytes(), 7);

  /** Fetches the head of the first segment's patch, as one more agent of the south. */
  private byte[] head(BlockPortUrlPath.Kind kind, Optional<TransferTicket.PatchBase> pair)
      throws FailureException {
    AgentId id = new AgentId("second");
    AgentSigner signer = new AgentSigner(id, cluster.south.services.tickets());
    AgentRegistered south = cluster.south.registration();
    cluster.north.meet(
        FakeCoordinator.changed(south, id, south.blockEndpoint(), signer.publicKey()));
    BlockClient.RangeRequest pull =
        new BlockClient.RangeRequest(
            BlockPortUrlPath.of(kind, NEW, 0),
            List.of(new ByteRange(0, HEAD)),
            cluster.pullTicket(versions.source, cluster.south, pair));
    try (BlockClient client =
            new BlockClient(
                BlockConnection::open,
                signer,
                BlockConnection.Timeouts.DEFAULT,
                new SimpleMeterRegistry(),
                AgentDialers::of);
        SegmentResponseBody body =
            client.pull(cluster.north.registration(), pull, StopSignal.NONE)) {
      ByteBuffer head = ByteBuffer.allocate(HEAD);
      body.readFully(head);
      return head.array();
    }
  }

  /**
   * Opens a head with the data key of this snapshot of the north, and with a site's older version.
   */
  private PatchTable open(byte[] head, SnapshotId dataKey, TestRegion site, PatchKind kind)
      throws FailureException {
    byte[] secret = new DeltaBaseProvider(TwoVersions.snapshots(site)).secret(OLD, kind);
    try (UnlockedSnapshot snapshot = TwoVersions.snapshots(cluster.north).open(dataKey);
        PatchCipher cipher =
            new PatchCipher.KeyMaterial(
                    snapshot.dataKey(), new SealContext(versions.source.sealId(), SMALL), secret)
                .of(0, head)) {
      return cipher.openHead(head);
    }
  }

  @Test
  void aRegionThatOnlyClaimsTheOlderVersionCannotOpenThePatch() throws Exception {
    start(SMALL, TwoVersions::touched);
    TestRegion claimant = versions.west(other);
    byte[] head = head(BlockPortUrlPath.Kind.PATCHES, PAIR);

    assertThat(open(head, NEW, cluster.south, PatchKind.SHARED).windows()).hasSize(1);
    assertThatThrownBy(() -> open(head, NEW, claimant, PatchKind.SHARED))
        .isInstanceOf(EnvelopeException.class);
    assertThat(versions.copyTo(claimant)).isGreaterThan(SMALL.sizeBytes());
  }

  @Test
  void neitherTheOlderVersionAloneNorTheSecretOfAFingerprintExchangeOpensThePatch()
      throws Exception {
    start(SMALL, TwoVersions::touched);
    byte[] head = head(BlockPortUrlPath.Kind.PATCHES, PAIR);

    assertThatThrownBy(() -> open(head, KEPT, cluster.south, PatchKind.SHARED))
        .isInstanceOf(EnvelopeException.class);
    assertThatThrownBy(() -> open(head, NEW, cluster.south, PatchKind.FINGERPRINT_BASED))
        .isInstanceOf(EnvelopeException.class);
  }

  @Test
  void aTicketWithoutThePairGetsNoPatchAlthoughItExists() throws Exception {
    start(SMALL, TwoVersions::touched);
    versions.copyTo(cluster.south);
    cluster.baseAtSource = Optional.empty();
    versions.copyTo(cluster.south);
    var onlyAtSite = Optional.of(new TransferTicket.PatchBase(OLD, Optional.empty()));
    assertThat(head(BlockPortUrlPath.Kind.FINGERPRINT_BASED_PATCHES, onlyAtSite)).hasSize(HEAD);

    for (BlockPortUrlPath.Kind kind :
        List.of(BlockPortUrlPath.Kind.PATCHES, BlockPortUrlPath.Kind.FINGERPRINT_BASED_PATCHES)) {
      assertThatThrownBy(() -> head(kind, Optional.empty()))
          .hasMessageEndingWith("the ticket names no older version");
    }
    assertThatThrownBy(() -> head(BlockPortUrlPath.Kind.PATCHES, onlyAtSite))
        .hasMessageEndingWith("the ticket names no older version here");
  }

  @ParameterizedTest
  @CsvSource({
    "s-kept, DISABLE",
    "s-new, DISABLE",
    "s-kept, SCHEDULE_DELETION",
    "s-new, SCHEDULE_DELETION"
  })
  void theKeyOfEitherVersionClosesAPatchThatExists(SnapshotId version, TaskMessage.KeyAction action)
      throws Exception {
    start(SMALL, TwoVersions::touched);
    versions.copyTo(cluster.south);
    assertThat(head(BlockPortUrlPath.Kind.PATCHES, PAIR)).hasSize(HEAD);

    versions.changeKeyOf(version, action);

    assertThat(versions.sharedPatch(0)).exists();
    assertThatThrownBy(() -> head(BlockPortUrlPath.Kind.PATCHES, PAIR))
        .isInstanceOf(FailureException.class)
        .hasMessageContaining(TwoVersions.keyOf(version).value());
  }

  @ParameterizedTest
  @ValueSource(strings = {"s-kept", "s-new"})
  void aPatchIsDeletedWithEitherVersion(SnapshotId version) throws Exception {
    start(SMALL, TwoVersions::touched);
    versions.copyTo(cluster.south);
    assertThat(cluster.north.spareFiles("patch.")).hasSize(3);

    cluster.north.run(
        new TaskMessage.DeleteSnapshots(cluster.head(cluster.north), List.of(version), List.of()));

    assertThat(cluster.north.spareFiles("patch.")).isEmpty();
    assertThatThrownBy(() -> head(BlockPortUrlPath.Kind.PATCHES, PAIR))
        .isInstanceOf(FailureException.class);
  }

  @Test
  void aPatchThatIsMadeAgainHasAnotherKey() throws Exception {
    start(SMALL, TwoVersions::touched);
    versions.copyTo(cluster.south);
    byte[] first = Files.readAllBytes(versions.sharedPatch(0));
    Files.delete(versions.sharedPatch(0));

    versions.copyTo(cluster.south);

    byte[] second = Files.readAllBytes(versions.sharedPatch(0));
    assertThat(second).hasSameSizeAs(first);
    // The plain bytes and the nonces are the same, so the same key would give the same bytes.
    assertThat(IntStream.range(0, first.length).filter(i -> first[i] == second[i]).count())
        .isLessThan(first.length / 50);
  }

  /**
   * Both sites give their older version the same name, but the west's prints are those of another
   * disk.
   */
  @Test
  void theFingerprintExchangeOfAHostileSiteChangesNoOtherSitesPatch() throws Exception {
    start(SMALL, disk -> TwoVersions.moved(disk, 150 * 4096));
    cluster.baseAtSource = Optional.empty();
    versions.copyTo(versions.west(other));

    assertThat(versions.copyTo(cluster.south)).isLessThan(BLOCK);
    assertThat(cluster.north.patchedSegments()).isEqualTo(6);
  }
}
