package io.sealift.client.transfer;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.ProxySettings;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
@Timeout(60)
class SegmentTransferRunnerTest {
  private static final AgentTransferPermit OFFER =
      new AgentTransferPermit(
          new AgentDialers(new Endpoint("localhost", 1), Optional.empty()),
          ProxySettings.NONE,
          "0".repeat(64),
          List.of(
              new AgentTransferPermit.OfferedDisk(
                  new SnapshotId("s-1"),
                  SnapshotGeometry.ofSize(1),
                  "",
                  Optional.empty(),
                  Set.of())));

  /** Transfers a segment whose first tries fail in these ways. */
  private static void transfer(Duration timeout, IOException... failures) throws Exception {
    Iterator<IOException> next = List.of(failures).iterator();
    new SegmentTransferRunner(OFFER, () -> OFFER, 1, timeout)
        .run(
            List.of(new SegmentTransferRunner.SegmentRef(0, 0, 0)),
            (agent, disk, piece) -> {
              if (next.hasNext()) {
                throw next.next();
              }
            },
            () -> 0,
            reason -> {});
  }

  @Test
  void aBusyAgentUsesUpNoTimeout() {
    IOException broken = new IOException("broken");
    IOException busy = new AgentBusyException("busy");

    assertThatThrownBy(() -> transfer(Duration.ZERO, broken, broken)).isSameAs(broken);
    assertThatCode(() -> transfer(Duration.ZERO, busy, busy)).doesNotThrowAnyException();
  }

  @Test
  void aRestartedAgentMayAnswerBeforeOffersHaveItsCertificate() {
    IOException down = new IOException("connection refused");

    assertThatCode(
            () -> transfer(Duration.ofHours(1), down, down, down, new SSLException("unknown")))
        .doesNotThrowAnyException();
  }

  /** Two failures in a row end this transfer, in place of a hundred, whose pauses take minutes. */
  private static void dropThreeTimes(long bytesEachTime, boolean isNoticedLate) throws Exception {
    AtomicLong done = new AtomicLong();
    Semaphore shown = new Semaphore(0);
    AtomicInteger attempts = new AtomicInteger();
    Runnable progress =
        () -> {
          done.addAndGet(bytesEachTime);
          shown.drainPermits();
          // The third call starts after one that has seen the bytes.
          shown.acquireUninterruptibly(3);
        };
    AgentTransferPermit.Source offers =
        () -> {
          if (isNoticedLate) {
            progress.run();
          }
          return OFFER;
        };
    new SegmentTransferRunner(OFFER, offers, 1, Duration.ofHours(1), 2)
        .run(
            List.of(new SegmentTransferRunner.SegmentRef(0, 0, 0)),
            (agent, disk, piece) -> {
              if (attempts.incrementAndGet() <= 3) {
                if (!isNoticedLate) {
                  progress.run();
                }
                throw new IOException("dropped");
              }
            },
            () -> {
              shown.release();
              return done.get();
            },
            reason -> {});
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSegmentMayFailAnyNumberOfTimesWhileBlocksArrive(boolean isNoticedLate) {
    assertThatCode(() -> dropThreeTimes(1, isNoticedLate)).doesNotThrowAnyException();
  }

  @Test
  void failuresWithoutProgressHaveALimit() {
    assertThatThrownBy(() -> dropThreeTimes(0, false)).hasMessage("dropped");
  }
}
