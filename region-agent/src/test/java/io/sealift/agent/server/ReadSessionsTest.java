package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReadSessionsTest {
  private final byte[] key = new byte[32];
  private final ReadSessions sessions = new ReadSessions(SystemRuntime.INSTANCE);

  @BeforeEach
  void announce() {
    TransferTicket.Download ticket =
        new TransferTicket.Download(
            new AccountId("acme"),
            new RegionId("north"),
            new SnapshotId("s-1"),
            DiskDigest.of(new byte[32]),
            Set.of(),
            Instant.EPOCH);
    sessions.add(
        "one",
        new PendingTransferRegistry.AnnouncedTransfer(
            "",
            ticket,
            StopSignal.NONE,
            key,
            TransferMode.FULL,
            new TraceParentFactory().newTrace()));
  }

  private static BlockReadRequest request(long number) {
    return new BlockReadRequest("one", number, 0, "80");
  }

  private boolean admits(long number) {
    return sessions.authenticate(request(number), request(number).authorization(key)).isPresent();
  }

  @Test
  void eachNumberWorksOnceInAnyOrder() {
    assertThat(LongStream.of(2, 1, 2, 257, 1, 257, 3).filter(this::admits))
        .containsExactly(2L, 1L, 257L, 3L);
  }

  @Test
  void anAlteredRequestIsRefusedAndUsesNoNumber() {
    String proof = request(1).authorization(key);
    assertThat(
            List.of(
                request(257),
                new BlockReadRequest("one", 1, 1, "80"),
                new BlockReadRequest("one", 1, 0, "40"),
                new BlockReadRequest("two", 1, 0, "80")))
        .allMatch(altered -> sessions.authenticate(altered, proof).isEmpty());
    assertThat(admits(1)).isTrue();
  }
}
