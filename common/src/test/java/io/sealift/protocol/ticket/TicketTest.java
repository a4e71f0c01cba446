package io.sealift.protocol.ticket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TicketTest {
  private static final Instant NOW = Instant.parse("2026-01-02T12:00:00Z");
  private static final Instant EXPIRES = NOW.plusSeconds(60);
  private static final AccountId ACCOUNT = new AccountId("acme");
  private static final RegionId NORTH = new RegionId("north");
  private static final RegionId SOUTH = new RegionId("south");
  private static final CopyJobId JOB = new CopyJobId("j-1");
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-1");
  private static final TransferTicket PULL =
      new TransferTicket.Pull(
          JOB,
          NORTH,
          SOUTH,
          SNAPSHOT,
          0,
          4,
          Optional.of(
              new TransferTicket.PatchBase(
                  new SnapshotId("s-old"), Optional.of(new SnapshotId("s-own")))),
          EXPIRES,
          false);

  private static final AccessRight ACCESS_KEY = AccessRight.accessKey("ak-1");
  private static final Set<AccessRight> RIGHTS =
      Set.of(ACCESS_KEY, AccessRight.image(new ImageId("m-1")));

  private Instant now = NOW;
  private Duration error = Duration.ZERO;
  private final TicketSigner signer = signer("c1");
  private final TicketVerifier verifier = new TicketVerifier(() -> now.plus(error));

  private TicketSigner signer(String keyId) {
    return new TicketSigner(keyId, () -> now);
  }

  private void trust(TicketSigner announced) {
    verifier.trust(announced.announcement(), Duration.ZERO);
  }

  static Stream<TransferTicket> tickets() {
    return Stream.of(
        PULL,
        new TransferTicket.Grant(JOB, NORTH, SOUTH, SNAPSHOT, EXPIRES),
        new TransferTicket.Upload(
            ACCOUNT,
            new TaskHeader(new TaskId("t-1"), 1, JOB, NORTH),
            SnapshotGeometry.ofSize(1 << 20),
            true,
            new PreparedSnapshot(
                SNAPSHOT, new SealId("c-1"), new WrappedKey(new KeyId("key-1"), 1, "AA==")),
            Optional.of(new SnapshotId("s-0")),
            Optional.empty(),
            Optional.empty(),
            RIGHTS,
            EXPIRES),
        new TransferTicket.Download(
            ACCOUNT, NORTH, SNAPSHOT, DiskDigest.of(new byte[32]), RIGHTS, EXPIRES),
        new TransferTicket.TryKey(NORTH, "ab".repeat(32), EXPIRES));
  }

  @ParameterizedTest
  @MethodSource("tickets")
  void aTicketOfAnAnnouncedSignerSaysWhatWasSigned(TransferTicket ticket) throws Exception {
    trust(signer);

    assertThat(verifier.verify(signer.sign(ticket))).isEqualTo(ticket);
    now = EXPIRES;
    assertThat(verifier.verify(signer.sign(ticket))).isEqualTo(ticket);
    assertThat(ticket.region()).isEqualTo(NORTH);
  }

  @Test
  void anExpiredTicketIsRefused() {
    trust(signer);
    now = EXPIRES.plusMillis(1);

    refused(signer.sign(PULL), "ticket has expired");
  }

  @Test
  void aTicketOfASignerThatWasNotAnnouncedIsRefused() {
    trust(signer("c2"));

    refused(signer.sign(PULL), "ticket is signed by an unknown key");
  }

  @Test
  void aTicketForgedUnderAnAnnouncedNameIsRefused() {
    trust(signer);

    refused(
        new TicketSigner("c1", SystemRuntime.INSTANCE.monotonic()).sign(PULL),
        "ticket is signed by an unknown key");
    String forged = new TicketSigner("c1", SystemRuntime.INSTANCE.monotonic()).sign(PULL);
    String named = signer.sign(PULL).split("\\.", 2)[0] + forged.substring(forged.indexOf('.'));
    refused(named, "ticket's signature does not match");
  }

  @Test
  void aRestartedCoordinatorsNewKeyReplacesItsOldOne() throws Exception {
    trust(signer);
    TicketSigner restarted = signer("c1");
    trust(restarted);

    refused(signer.sign(PULL), "ticket is signed by an unknown key");
    assertThat(verifier.knowsSignerOf(signer.sign(PULL))).isFalse();
    assertThat(verifier.verify(restarted.sign(PULL))).isEqualTo(PULL);
  }

  @Test
  void aTicketThatIsGoodForLongerThanAnyCoordinatorSignsIsRefused() {
    trust(signer);
    Instant late = Instant.parse("9999-01-01T00:00:00Z");

    refused(
        signer.sign(
            new TransferTicket.Download(
                ACCOUNT, NORTH, SNAPSHOT, DiskDigest.of(new byte[32]), Set.of(), late)),
        "ticket is valid for longer than allowed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"9999-12-31T23:59:59Z", "+1000000000-12-31T23:59:59Z", "0001-01-01T00:00:00Z"})
  void aKeyWhoseTimeIsAbsurdIsRefused(String at) {
    String key = signer.announcement().publicKey();
    var absurd =
        new DirectiveMessage.TicketKey(
            "c1",
            key,
            Instant.parse(at),
            Optional.empty(),
            Optional.empty(),
            ProgramRelease.CURRENT.version());

    assertThatIllegalArgumentException()
        .isThrownBy(() -> verifier.trust(absurd, Duration.ZERO))
        .withMessage("at: is more than 200 years from this machine's clock");
    refused(signer.sign(PULL), "ticket is signed by an unknown key");
  }

  @Test
  void aTicketIsRefusedFromTheMomentThatARightOfItIsWithdrawn() throws Exception {
    trust(signer);
    var ticket =
        new TransferTicket.Download(
            ACCOUNT, NORTH, SNAPSHOT, DiskDigest.of(new byte[32]), RIGHTS, EXPIRES);
    String text = signer.sign(ticket);
    verifier.withdraw(AccessRight.accessKey("ak-2"));
    verifier.requireNotWithdrawn(text, ticket);

    verifier.withdraw(ACCESS_KEY);

    refused(text, "ticket needs access-key/ak-1, which was withdrawn");
    assertThatExceptionOfType(TicketRefusedException.class)
        .isThrownBy(() -> verifier.requireNotWithdrawn(text, ticket));
    verifier.restore(ACCESS_KEY);
    assertThat(verifier.verify(text)).isEqualTo(ticket);
  }

  @Test
  void aStoppedSignersTicketsAreRefused() {
    trust(signer);
    verifier.removeCoordinator("c1");

    refused(signer.sign(PULL), "ticket is signed by an unknown key");
  }

  @ParameterizedTest
  @ValueSource(longs = {-100_000, -9, 9, 100_000})
  void anAgentWhoseClockIsWrongJudgesByTheSignersClock(long hours) throws Exception {
    error = Duration.ofHours(hours);
    trust(signer);

    now = EXPIRES;
    assertThat(verifier.verify(signer.sign(PULL))).isEqualTo(PULL);
    assertThat(verifier.signerTimeOf(signer.sign(PULL))).isEqualTo(EXPIRES);
    now = EXPIRES.plusMillis(1);
    refused(signer.sign(PULL), "ticket has expired");
  }

  @Test
  void anOldAnnouncementMakesNoOldTicketValid() {
    verifier.trust(signer.announcement(), Duration.ofHours(1));

    refused(signer.sign(PULL), "ticket has expired");
  }

  @RepeatedTest(10)
  void aTicketWhoseBytesWereAlteredIsRefusedAtEveryPlace() {
    trust(signer);
    String ticket = signer.sign(PULL);

    for (int i = 0; i < ticket.length(); i++) {
      char other = ticket.charAt(i) == 'A' ? 'B' : 'A';
      String altered = ticket.substring(0, i) + other + ticket.substring(i + 1);
      assertThatExceptionOfType(TicketRefusedException.class)
          .as("altered at %d", i)
          .isThrownBy(() -> verifier.verify(altered))
          .withMessageNotContaining(ticket);
    }
  }

  @Test
  void aTicketThatWasCutOffIsRefusedAtEveryLength() {
    trust(signer);
    String ticket = signer.sign(PULL);

    for (int length = 0; length < ticket.length(); length++) {
      String cut = ticket.substring(0, length);
      assertThatExceptionOfType(TicketRefusedException.class)
          .isThrownBy(() -> verifier.verify(cut));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "c1..", "c1.e30.AA", "c1.%%%.AA", "a.b.c.d", "c1.AA.====="})
  void whatIsNoTicketIsRefused(String text) {
    trust(signer);

    assertThatExceptionOfType(TicketRefusedException.class).isThrownBy(() -> verifier.verify(text));
  }

  @Test
  void aTicketOfHugeLengthIsRefusedUnread() {
    refused("x".repeat(8193), "ticket is too long");
  }

  private void refused(String ticket, String reason) {
    assertThatExceptionOfType(TicketRefusedException.class)
        .isThrownBy(() -> verifier.verify(ticket))
        .withMessage(reason);
  }
}
