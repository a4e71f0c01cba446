package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.model.KeyId;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A region that has a version but cannot use it tells the owner how to get it back. */
class RuleRemedyTest {
  private final TestName web = new TestName();

  private KeyId keyOfACopy() {
    web.imported();
    KeyId key = web.key(SOUTH, "prod");
    web.set(TestRule.to().key(SOUTH, "prod"));
    web.imported();
    return key;
  }

  @Test
  void aDisabledKeyIsNamedWithTheCommandThatEnablesIt() {
    KeyId key = keyOfACopy();

    web.run(new Command.ChangeKey(key.value(), KeyAction.DISABLE, Optional.empty()));

    assertThat(web.waitingReason(2, SOUTH)).endsWith("key enable prod --region " + SOUTH);
  }

  @Test
  void aKeyThatWillBeDeletedIsNamedWithTheCommandThatKeepsIt() {
    KeyId key = keyOfACopy();

    web.run(new Command.ChangeKey(key.value(), KeyAction.SCHEDULE_DELETION, Optional.of(7)));

    assertThat(web.waitingReason(2, SOUTH)).endsWith("key cancel-deletion prod --region " + SOUTH);
  }

  @Test
  void aKeyThatIsGoneIsNamedWithTheCommandThatGivesTheRuleAnother() {
    KeyId key = keyOfACopy();
    web.cluster.state.apply(web.cluster.state.key(key.value()).orElseThrow().key(), null);

    web.imported();

    assertThat(web.waitingReason(3, SOUTH)).endsWith("image replicate web --add " + SOUTH + "=KEY");
  }
}
