package io.sealift.agent.grant;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.model.AgentId;
import io.sealift.model.FailureException;
import io.sealift.model.SealId;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.json.StrictJson;
import java.util.Optional;

/** The answers of a source's control port, for the fuzzer. */
public final class FuzzedSource {
  private static final AgentId AGENT = new AgentId("agent-1");
  private static final SealId SEAL = new SealId("c-1");
  private static final GrantKeyPair KEYS = GrantKeyPair.generate();

  private FuzzedSource() {}

  public static byte[] validGrant() {
    try (DataKey key = DataKey.takeOwnershipOf(new byte[DataKey.LENGTH])) {
      return StrictJson.bytes(SealedGrant.seal(key, SEAL, KEYS.publicKey(), "ticket"));
    }
  }

  public static DataKey grant(String body) throws FailureException {
    return SourceControlPortClient.openGrant(KEYS, AGENT, body, "ticket", SEAL);
  }

  public static Optional<byte[]> question(String body) throws FailureException {
    return SourceControlPortClient.parseQuestion(body);
  }

  /** Returns the body as a refusal with a code. */
  public static FailureException refusal(String body) {
    FailureException refusal = SourceControlPortClient.toFailure(AGENT, 422, body);
    assertThat(refusal.getMessage()).matches(TextSanitizer::isPrintable);
    return refusal;
  }
}
