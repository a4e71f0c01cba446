package io.sealift.agent.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureException;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.ByteRange;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The block port under a send limit. The limiter's time stands still, unless a test moves it. */
class SendLimitTest {

  private static final long RATE = 1_000_000;

  private TransferFixture north;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    north = new TransferFixture(directory);
    north.sendLimit.setLimit(Optional.of(RATE));
    north.sendLimit.charge(1); // The first turn must wait too.
  }

  @AfterEach
  void stop() {
    north.close();
  }

  private SegmentResponseBody pull(BlockClient client, String ticket) throws FailureException {
    return client.pull(north.source, TransferFixture.wanted(0, ticket), () -> {});
  }

  private void assertRead(SegmentResponseBody body, int from, int to) throws FailureException {
    ByteBuffer bytes = ByteBuffer.allocate(to - from);
    body.readFully(bytes);
    assertThat(bytes.flip()).isEqualTo(ByteBuffer.wrap(north.content, from, to - from));
  }

  @ParameterizedTest
  @EnumSource(names = {"SEGMENTS", "PATCHES"})
  void slicesKeepTheRateTheirOrderAndSendfile(BlockPortUrlPath.Kind kind) throws Exception {
    north.nanosPerReading = 3_000_000;
    var request =
        new BlockClient.RangeRequest(
            BlockPortUrlPath.of(kind, TransferFixture.SNAPSHOT, TransferFixture.SEGMENT),
            List.of(new ByteRange(7, 1_500_007), new ByteRange(2_000_000, 2_500_000)),
            north.ticket());

    try (SegmentResponseBody body = north.client.pull(north.source, request, () -> {})) {
      assertRead(body, 7, 1_500_007);
      assertRead(body, 2_000_000, 2_500_000);
    }

    assertThat(Duration.ofNanos(north.limitNanos.get()).toMillis()).isBetween(2000L, 2200L);
    Awaitility.await().until(() -> north.bytes("sendfile") == 2_000_000);
  }

  @Test
  @Tag("gate")
  void aWaitingResponseStaysAlive() throws Exception {
    waitForKeepAlives(1);
  }

  @Test
  @Tag("measurement")
  void aWaitingResponseOutlastsAllTimeoutsOfTheServer() throws Exception {
    waitForKeepAlives(23);
  }

  private void waitForKeepAlives(int count) throws FailureException {
    try (var client =
            new BlockClient(
                BlockConnection::open,
                north.puller,
                BlockConnection.Timeouts.DEFAULT,
                north.meters,
                AgentDialers::of);
        SegmentResponseBody body = pull(client, north.ticket())) {
      assertRead(body, 0, count);
      assertThat(north.bytes("sendfile")).isLessThan(100);
      north.sendLimit.setLimit(Optional.empty());
      assertRead(body, count, north.content.length);
    }
  }

  @Test
  void offEndsRunningResponsesAndRefusesNewOnes() throws Exception {
    try (SegmentResponseBody body = pull(north.client, north.ticket())) {
      north.sendLimit.setLimit(Optional.of(0L));

      assertThatThrownBy(() -> assertRead(body, 0, 1000)).hasMessageContaining("closed");
    }
    assertThatThrownBy(() -> pull(north.client, north.ticket()))
        .isInstanceOfSatisfying(
            FailureException.class, e -> assertThat(e.code().isOutage()).isTrue());
  }

  @Test
  void smallResponsesDoNotDelayTheTurnsOfOthers() throws Exception {
    var check =
        new BlockClient.RangeRequest(
            BlockPortUrlPath.ofCheck(TransferFixture.SNAPSHOT, TransferFixture.SEGMENT, 0),
            List.of(new ByteRange(0, 1)),
            north.ticket());
    for (int i = 0; i < 50; i++) {
      north.client.pull(north.source, check, () -> {}).close();
    }
    north.limitNanos.addAndGet(Duration.ofMillis(1).toNanos());

    try (SegmentResponseBody body = pull(north.client, north.ticket())) {
      assertRead(body, 0, 1000);
    }
  }

  @Test
  void manySmallResponsesWaitForTurns() throws Exception {
    var check =
        new BlockClient.RangeRequest(
            BlockPortUrlPath.ofCheck(TransferFixture.SNAPSHOT, TransferFixture.SEGMENT, 0),
            List.of(new ByteRange(0, 1)),
            north.ticket());

    // The limiter's time stands still, so no turn comes after the credit is used up.
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1_000; i++) {
                north.client.pull(north.source, check, () -> {}).close();
              }
            })
        .hasMessageContaining("does not answer");
  }

  @Test
  void aCopyInsideTheRegionHasNoLimit() throws Exception {
    north.sendLimit.setLimit(Optional.of(0L));
    north.register("puller", TransferFixture.NORTH, north.puller);
    var ticket =
        TransferFixture.pull(
            TransferFixture.NORTH,
            TransferFixture.NORTH,
            TransferFixture.SNAPSHOT,
            north.now.plusSeconds(60));

    try (SegmentResponseBody body = pull(north.client, north.signer.sign(ticket))) {
      assertRead(body, 0, north.content.length);
    }
  }
}
