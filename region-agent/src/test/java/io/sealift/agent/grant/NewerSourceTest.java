package io.sealift.agent.grant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The answers of an agent that has a later release. */
class NewerSourceTest {
  private static final String NEEDS = "{\"needsRelease\":\"99.0.0\"}";

  @Test
  void newFieldsAreIgnored() throws FailureException {
    String grant = new String(FuzzedSource.validGrant(), StandardCharsets.UTF_8);

    FuzzedSource.grant(grant.replace("}", ",\"later\":1}")).close();
    assertThat(FuzzedSource.question("{\"question\":\"AA==\",\"later\":1}")).isPresent();
    assertThat(FuzzedSource.refusal("{\"code\":\"KEY_DISABLED\",\"later\":1}").code())
        .isEqualTo(FailureCode.KEY_DISABLED);
  }

  @Test
  void allElseWaitsForAnUpgrade() {
    assertThat(
            List.of(
                catchThrowableOfType(FailureException.class, () -> FuzzedSource.grant(NEEDS)),
                catchThrowableOfType(FailureException.class, () -> FuzzedSource.question(NEEDS)),
                FuzzedSource.refusal(NEEDS),
                FuzzedSource.refusal("{\"code\":\"LATER\",\"message\":\"99.0.0\"}"),
                SourceControlPortClient.toFailure(new AgentId("agent-1"), 426, "99.0.0")))
        .allSatisfy(e -> assertThat(e).hasMessageContaining("99.0.0"))
        .allMatch(e -> e.code() == FailureCode.NEEDS_UPGRADE);
  }
}
