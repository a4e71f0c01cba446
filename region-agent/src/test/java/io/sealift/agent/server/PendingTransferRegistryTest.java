package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.server.PendingTransferRegistry.AnnouncedTransfer;
import io.sealift.agent.transfer.HttpRefusalException;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PendingTransferRegistryTest {
  private static final String GET = "GET /v1/downloads/s-1/0";
  private final AtomicLong now = new AtomicLong();
  private final PendingTransferRegistry transfers = new PendingTransferRegistry(now::get);

  private void announce(String id, String account) throws HttpRefusalException {
    transfers.add(
        id,
        new AnnouncedTransfer(
            GET,
            new TransferTicket.Download(
                new AccountId(account),
                new RegionId("north"),
                new SnapshotId("s-" + id),
                DiskDigest.of(new byte[32]),
                Set.of(),
                Instant.EPOCH),
            () -> {},
            new byte[32],
            TransferMode.FULL,
            new TraceParentFactory().newTrace()));
  }

  @Test
  void aTransferStartsOnceAndOnlyByItsOwnRequest() throws Exception {
    announce("a", "acme");
    announce("b", "acme");

    assertThat(transfers.claim("Sealift-Transfer a", GET)).isPresent();
    assertThat(transfers.claim("Sealift-Transfer a", GET)).isEmpty();
    assertThat(transfers.claim("Sealift-Transfer b", "GET /v1/downloads/s-1/1")).isEmpty();
    assertThat(transfers.claim("Sealift-Transfer c", GET)).isEmpty();
  }

  @Test
  void aTransferThatDoesNotStartIsForgotten() throws Exception {
    announce("a", "acme");
    now.addAndGet(PendingTransferRegistry.START_TIMEOUT.toNanos());

    assertThat(transfers.claim("Sealift-Transfer a", GET)).isEmpty();
  }

  @Test
  void noAccountTakesThePlacesOfOthersWithManyDisks() throws Exception {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1024; i++) {
                announce("a" + i, "acme");
              }
            })
        .isInstanceOf(HttpRefusalException.class)
        .hasMessage("too many transfers at once");

    announce("b", "other");
    now.addAndGet(PendingTransferRegistry.START_TIMEOUT.toNanos());
    announce("c", "acme");
  }
}
