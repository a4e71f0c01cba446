package io.sealift.coordinator.decision.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.Webhook;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The messages about versions that a chat gets. */
class VersionMessagesTest {
  private final TestName web = new TestName();

  @Test
  void aChatHearsOfARollback() {
    Webhook webhook =
        new Webhook(
            "wh-1", "https://chat", "", List.of(), List.of(), Optional.empty(), Optional.empty());
    web.cluster.state.apply(webhook.key(), webhook);
    web.imports(2);

    web.run(new ImageVersionCommand.ChangeVersion("web:2", VersionAction.WITHDRAW, false));

    assertThat(Webhook.require(web.cluster.state, "wh-1").pending())
        .map(event -> event.type() + " " + event.version().orElseThrow())
        .containsExactly(
            "VERSION_RELEASED acme/web:1",
            "VERSION_RELEASED acme/web:2",
            "VERSION_WITHDRAWN acme/web:2");
  }

  @Test
  void aChatHearsOfAReadyVersionOnlyIfItNeedsAnApproval() {
    web.imported();
    web.set(TestRule.to(FakeRegions.SOUTH));
    Webhook webhook =
        new Webhook(
            "wh-1", "https://chat", "", List.of(), List.of(), Optional.empty(), Optional.empty());
    web.cluster.state.apply(webhook.key(), webhook);

    web.imported();
    web.set(TestRule.to().pilots(FakeRegions.SOUTH));
    web.imported();

    assertThat(Webhook.require(web.cluster.state, "wh-1").pending())
        .map(event -> event.type() + " " + event.version().orElseThrow())
        .containsExactly("VERSION_RELEASED acme/web:2", "VERSION_READY acme/web:3");
  }
}
