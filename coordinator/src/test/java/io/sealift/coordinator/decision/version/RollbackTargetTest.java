package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rollback after releases that did not wait for a stuck site. */
class RollbackTargetTest {
  private final TestName web = new TestName();

  private void forceNext() {
    web.run(
        new ImageVersionCommand.ChangeVersion(
            web.imported().version().toString(), VersionAction.RELEASE, true));
  }

  @ParameterizedTest
  @CsvSource({"ROLLBACK, true", "ROLLBACK, false", "WITHDRAW, true"})
  void itGoesToTheVersionThatWasTheLatestBefore(VersionAction action, boolean siteHasFirst) {
    web.imported();
    if (!siteHasFirst) {
      web.slow.add(SOUTH);
    }
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    forceNext();
    forceNext();

    web.run(action, "web:3");

    assertThat(web.latest()).isEqualTo(2);
    web.recover(SOUTH);
    assertThat(web.availableIn(SOUTH)).contains(2);
  }
}
