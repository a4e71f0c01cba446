package io.sealift.agent.transfer;

import static io.sealift.agent.transfer.TransferFixture.PULLER;
import static io.sealift.agent.transfer.TransferFixture.SOUTH;
import static io.sealift.agent.transfer.TransferFixture.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.StopSignal;
import io.sealift.protocol.ticket.TicketVerifier;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents whose clocks are wrong by hours pull from each other all the same. */
class WrongClockTest {
  @ParameterizedTest
  @ValueSource(longs = {-30, 30})
  void anAgentWhoseClockIsWrongByHoursPulls(long hours, @TempDir Path directory) throws Exception {
    try (TransferFixture fixture = new TransferFixture(directory)) {
      TicketVerifier itsTickets =
          new TicketVerifier(() -> Instant.now().plus(Duration.ofHours(hours)));
      itsTickets.trust(fixture.signer.announcement(), Duration.ZERO);
      AgentSigner puller = new AgentSigner(PULLER.agentId(), itsTickets);
      fixture.register(PULLER.agentId().value(), SOUTH, puller);

      try (BlockClient client = fixture.client(puller);
          SegmentResponseBody body =
              client.pull(fixture.source, wanted(0, fixture.ticket()), StopSignal.NONE)) {
        assertThat(body.fileLength()).isEqualTo(fixture.content.length);
      }
    }
  }
}
