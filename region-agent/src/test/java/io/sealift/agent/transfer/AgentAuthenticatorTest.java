package io.sealift.agent.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AgentId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentAuthenticatorTest {
  @Test
  void theShortestAndTheLongestAgentIdsAreAccepted(@TempDir Path directory) throws Exception {
    try (TransferFixture fixture = new TransferFixture(directory)) {
      AgentAuthenticator authenticator =
          new AgentAuthenticator(fixture.agents, fixture.verifier, fixture.clock);
      SignedRequestFields fields = new SignedRequestFields("GET", "/", fixture.ticket());
      for (String id : List.of("1", "a-b", "a".repeat(40))) {
        AgentSigner signer = new AgentSigner(new AgentId(id), fixture.verifier);
        fixture.register(id, TransferFixture.SOUTH, signer);

        assertThat(
                authenticator
                    .authenticate(signer.header(fields), fields, TransferFixture.SOUTH)
                    .agentId())
            .hasToString(id);
      }
    }
  }
}
