package io.sealift.coordinator.problem;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ProblemsFixture;
import io.sealift.net.kafka.AgentRegistrationListener;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.json.StrictJson;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

final class NewerSiteTest extends ProblemsFixture {
  @Test
  void aSiteWhoseMessagesNeedANewerReleaseIsNotOffline() throws Exception {
    pass(20, EAST);
    byte[] value = StrictJson.bytes(Map.of("version", 1, "needsRelease", "99.0.0"));
    new AgentRegistrationListener(api.agents, () -> api.now, () -> api.now)
        .handle(new ConsumerRecord<>(Topics.DEFAULT.agents(WEST), 0, 0, "a-west", value));

    assertThat(listed(ADMIN_KEY)).containsExactly("PROGRAM_TOO_NEW west");
    assertThat(problem(ADMIN_KEY, ProblemCode.PROGRAM_TOO_NEW).path("detail").asText())
        .contains("the head office needs Sealift 99.0.0");

    pass(151, EAST);
    assertThat(listed(ADMIN_KEY)).containsExactly("NO_AGENT west");
  }
}
