package io.sealift.coordinator.site;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.model.AccountId;
import io.sealift.protocol.view.VacantName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which accounts and sites learn that a name has lost its last version. */
class VacantNameProjectorTest {
  private final TestName web = new TestName().checked();

  VacantNameProjectorTest() {
    web.imported();
    web.set(TestRule.to(SOUTH));
  }

  private List<VacantName> vacantNamesOf(AccountId reader) {
    return web.cluster.state.all(ImageNameRecord.class, ImageNameRecord.KIND).stream()
        .flatMap(
            record -> new VacantNameProjector(web.cluster.state, record, SOUTH).entries().stream())
        .filter(entry -> entry.readers().contains(reader))
        .map(UnsignedViewPage.VisibleVacantName::name)
        .toList();
  }

  @Test
  void aDeletionReachesTheAccountWhoseShareItEndsButLaterVersionsDoNot() {
    web.imported();
    web.run(new ImageVersionCommand.ChangeShares("web", List.of(BOLD.value()), List.of()));
    web.run(TestName.delete("web", Optional.empty(), true));

    web.imported();
    web.run(TestName.delete("web:3", Optional.empty(), false));

    assertThat(vacantNamesOf(ACME).getFirst().deleted()).containsExactly(3, 2, 1);
    assertThat(vacantNamesOf(BOLD).getFirst().deleted()).containsExactly(2, 1);
  }

  @Test
  void anAccountThatHasLostItsShareLearnsNoDecision() {
    web.share(web.image(1, SOUTH), true);
    web.share(web.image(1, SOUTH), false);

    web.run(VersionAction.WITHDRAW, "web:1");
    web.run(TestName.delete("web", Optional.empty(), true));

    assertThat(vacantNamesOf(BOLD)).isEmpty();
  }

  @Test
  void aSiteLearnsNothingOfANameThatItNeverHad() {
    web.imported(ACME, web.request("db", Optional.empty(), Optional.empty(), Optional.empty()));

    web.run(VersionAction.WITHDRAW, "db:1");
    web.run(TestName.delete("db:1", Optional.empty(), false));

    assertThat(vacantNamesOf(ACME)).isEmpty();
  }
}
