package io.sealift.agent.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.model.StoreId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SourceAgentSelectorTest {
  private static final RegionId REGION = new RegionId("north");
  private final AgentRegistry agents = new AgentRegistry();
  private final List<String> asked = new ArrayList<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final SourceAgentSelector sources =
      new SourceAgentSelector(SystemRuntime.INSTANCE, agents, () -> now);

  private void heard(String id) {
    agents.recordRegistration(
        new AgentRegistered(
            new AgentId(id),
            REGION,
            new StoreIdentity(new StoreId("st-1"), Optional.empty()),
            ProgramRelease.CURRENT,
            new Endpoint("127.0.0.1", 1),
            new Endpoint("127.0.0.1", 2),
            Optional.empty(),
            "0".repeat(64),
            "",
            "",
            1,
            1,
            false,
            0,
            0,
            "none",
            0,
            StoreStatus.directory("/store"),
            KeyProtection.DEFAULT,
            now,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        now);
  }

  /** Only the agent "good" answers. */
  private String call() throws FailureException {
    asked.clear();
    return sources.callAny(
        REGION,
        StopSignal.NONE,
        agent -> {
          asked.add(agent.agentId().value());
          if (!agent.agentId().value().equals("good")) {
            throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "no answer");
          }
          return "done";
        });
  }

  @Test
  void anAgentThatDidNotAnswerIsAskedLastUntilItIsHeardAgain() throws Exception {
    heard("good");
    heard("dead");
    do {
      call();
    } while (!asked.contains("dead"));

    for (int i = 0; i < 20; i++) {
      call();
      assertThat(asked).containsExactly("good");
    }

    heard("dead");
    do {
      call();
    } while (!asked.contains("dead"));
  }

  /** An agent that lost Kafka may still serve its blocks. */
  @Test
  void aSilentAgentIsStillAsked() throws Exception {
    heard("good");
    now = now.plus(Duration.ofMinutes(9));

    assertThat(call()).isEqualTo("done");
  }
}
