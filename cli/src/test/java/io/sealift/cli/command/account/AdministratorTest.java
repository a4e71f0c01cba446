package io.sealift.cli.command.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An administrator sees and repairs the images and jobs of another account. */
final class AdministratorTest extends WithCoordinator {
  @Test
  void listsAndStatusShowAllAccounts() {
    engine.hold("south");
    String job = copying("south");
    key = MemoryCoordinator.ADMINISTRATOR;

    assertThat(run("image list").out()).contains("alice/web");
    assertThat(json("image list alice/web").at("/names/0/name").asText()).isEqualTo("alice/web");
    assertThat(json("image list --account alice").at("/names/0/name").asText()).isEqualTo("web");
    assertThat(run("job list").out()).contains("ACCOUNT", "alice", job);
    assertThat(json("status").path("runningJobs").asInt()).isOne();
  }

  @Test
  void theRemedyInTheListWorksAsPrinted() {
    engine.hold("south");
    String job = copying("south");
    key = MemoryCoordinator.ADMINISTRATOR;
    json("job pause " + job);

    String remedy = "job resume %s --account alice".formatted(job);
    assertThat(run("image list").out()).contains("sealift " + remedy);
    assertThat(json(remedy).at("/targets/0/state").asText()).isNotEqualTo("PAUSED");
  }

  @Test
  void versionsAndRulesChangeForTheNamedAccount() {
    imported("web");
    imported("web");
    key = MemoryCoordinator.ADMINISTRATOR;

    assertThat(run("image rollback web:2 --account alice").out()).contains("latest is web:1");
    assertThat(run("image repair web:1 --account alice").out()).contains("no known damage");
    assertThat(json("image show web --account alice").toString()).contains("alice");
    json("image replicate web --to south --account alice");
    assertEnded(run("image copy alice/web:1 --to west"), 3, "manage it as: web:1 --account alice");
    assertEnded(run("image show mail --account alice"), 3, "sealift image list --account alice");

    key = MemoryCoordinator.ALICE;
    assertThat(run("image list").out()).contains("web goes to");
  }

  @Test
  void anIdAloneDeletesNoImageOfAnotherAccount() {
    String image = imported("web");
    key = MemoryCoordinator.ADMINISTRATOR;

    assertEnded(
        run("image delete " + image), 3, "image delete %s --account alice".formatted(image));
    assertThat(run("image delete %s --account alice".formatted(image)).out()).contains("deleted");
  }

  @Test
  void onlyAdministratorsActForOthers() {
    assertThat(run("image list --account administrator").err()).contains("administrator");
    assertThat(run("image list --account administrator").exitCode()).isNotZero();
    assertThat(run("image list --account alice").exitCode()).isZero();
  }

  @Test
  void theOwnerInANameNeedsNoOption() {
    imported("web");
    imported("web");
    json("image share web bob");
    key = MemoryCoordinator.BOB;
    assertEnded(run("image rollback alice/web"), 4, "only the owner");
    key = MemoryCoordinator.ADMINISTRATOR;
    assertEnded(run("image withdraw web:2 alice/web:1"), 3, "no image");

    assertThat(run("image rollback alice/web").out()).contains("latest is web:1");
    for (String command :
        List.of("show", "release", "pin", "unpin", "verify", "repair", "withdraw", "delete")) {
      json("image %s alice/web:2".formatted(command));
    }
    json("image replicate alice/web --to south");
    assertThat(run("image replicate alice/web --to west").err()).contains("south is no longer");
  }
}
