package io.sealift.client.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadLeaseTest {
  private static final List<SnapshotId> SOURCE = List.of(new SnapshotId("s-source"));
  private static final List<SnapshotId> COPY = List.of(new SnapshotId("s-copy"));
  private static final ReadLease.Grantor REFUSAL =
      () -> {
        throw new FailureException(FailureCode.TICKET_REFUSED, "its key is disabled");
      };

  private final AtomicLong nanos = new AtomicLong();
  private final BlockingQueue<ReadLease.Grantor> answers = new LinkedBlockingQueue<>();
  private final ReadLease lease = new ReadLease(() -> answers.take().ask(), nanos::get);

  @BeforeEach
  void grant() throws Exception {
    answers.add(() -> SOURCE);
    assertThat(lease.await()).isEqualTo(SOURCE);
  }

  @AfterEach
  void close() {
    lease.close();
  }

  private void pass(int seconds) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void aShortSilenceDelaysNoRead() throws Exception {
    pass(8);
    assertThat(lease.await()).isEqualTo(SOURCE);
  }

  @Test
  void afterTenSecondsReadsWaitThroughAnOutage() throws Exception {
    pass(10);
    answers.add(
        () -> {
          throw new IOException("no connection");
        });
    answers.add(() -> COPY);
    assertThat(lease.await()).isEqualTo(COPY);
  }

  @Test
  void aDelayedAnswerAllowsNothing() {
    pass(10);
    answers.add(
        () -> {
          pass(10);
          return SOURCE;
        });
    answers.add(REFUSAL);
    assertThatThrownBy(lease::await).hasMessage("its key is disabled");
  }

  @Test
  void aRestoredRightWorksAgain() throws Exception {
    lease.doubt();
    answers.add(REFUSAL);
    assertThatThrownBy(lease::await).isInstanceOf(FailureException.class);
    pass(2);
    answers.add(() -> SOURCE);
    assertThat(lease.await()).isEqualTo(SOURCE);
  }
}
