package io.sealift.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfirmRestoreCommandTest extends WithCoordinator {
  @Test
  void itNamesWhatReturnsWhatWillBeDeletedAndWhatIsAwaited() {
    key = MemoryCoordinator.ADMINISTRATOR;
    proxy.alter("GET /v1/restore", ConfirmRestoreCommandTest::makeUnconfirmed);

    CliRun run = run("confirm-restore");

    assertThat(run.out())
        .containsPattern("CAME BACK +VERSIONS +STAY UNRELEASED\\s+acme/web +7, 3 +7\\n")
        .containsPattern("WILL DELETE +PROOF\\s+acme/web +6 +- +2 +3 ")
        .contains("sealift key cancel-deletion key-1")
        .contains("Still waiting for south.");
    assertThat(run.exitCode()).isNotZero();
  }

  @Test
  void yesListsWhatStaysSuspendedAndTheCommandThatEnablesIt() {
    String id = suspendAlice();

    CliRun run = run("confirm-restore --yes");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out())
        .containsPattern("STAYS SUSPENDED.*\\s+access key +" + id + " +alice")
        .endsWith("sealift confirm-restore --yes --enable " + id + "\n");
    assertThat(run("status").out()).contains("Rights stay suspended", id);
    assertThat(aliceWorks()).isFalse();

    run(run.out().lines().toList().getLast().replaceFirst(" *sealift ", ""));

    assertThat(aliceWorks()).isTrue();
    assertThat(run("status").out()).doesNotContain("suspended");
  }

  @Test
  void aSuspendedWebhookIsListedAndNeedsAPerson() {
    key = MemoryCoordinator.ADMINISTRATOR;
    String id = json("notify add https://chat.example/x").get("webhookId").asText();
    engine.put(new SuspendedRight.SuspendedWebhook(id));

    assertThat(run("confirm-restore").out())
        .containsPattern("webhook +" + id + " .*messages to https://chat.example")
        .endsWith("--yes --enable " + id + "\n");
    CliRun status = run("status");
    assertThat(status.out()).contains("Rights stay suspended", id);
    assertThat(status.exitCode()).isOne();

    assertThat(json("confirm-restore --yes --enable " + id).get("stillSuspended")).isEmpty();
  }

  @Test
  void aRightCanBeWithdrawnAfterTheConfirmation() {
    String id = suspendAlice();
    json("confirm-restore --yes");

    assertThat(json("confirm-restore --yes --except " + id).get("stillSuspended")).isEmpty();

    json("confirm-restore --yes --enable all");
    assertThat(aliceWorks()).isFalse();
  }

  @Test
  void aWrongNameOrAMissingYesChangesNothing() {
    String id = suspendAlice();

    assertThat(run("confirm-restore --yes --enable %s,ak-typo".formatted(id)).err())
        .contains("ak-typo");
    assertThat(run("confirm-restore --yes --enable %1$s --except %1$s".formatted(id)).err())
        .contains("too");
    assertThat(run("confirm-restore --enable " + id).err()).contains("nothing was confirmed");

    assertThat(aliceWorks()).isFalse();
    assertThat(run("status").out()).contains("A restore waits for confirmation");
  }

  private String suspendAlice() {
    key = MemoryCoordinator.ADMINISTRATOR;
    String id = MemoryCoordinator.ALICE.id();
    json("account key-disable alice " + id);
    Instant now = Instant.now();
    engine.put(
        new Restore(
            now, regions().stream().map(RegionId::new).toList(), false, 0, Optional.empty()));
    engine.put(new SuspendedRight.AccessKey(ALICE, id, Optional.of(now)));
    return id;
  }

  private boolean aliceWorks() {
    key = MemoryCoordinator.ALICE;
    boolean works = run("image list").exitCode() == 0;
    key = MemoryCoordinator.ADMINISTRATOR;
    return works;
  }

  private static void makeUnconfirmed(ObjectNode restore) {
    restore.put("confirmed", false).put("restoredAt", "2027-01-01T00:00:00Z");
    restore.putArray("suspendedRegions").add("south");
    restore.putArray("regions").addObject().put("region", "south").put("compared", false);
    restore.putArray("keyDeletions").addObject().put("keyId", "key-1").put("region", "south");
    ObjectNode returned = web(restore, "returned");
    returned.putArray("versions").add(7).add(3);
    returned.putArray("unreleased").add(7);
    ObjectNode rule = web(restore, "rules").put("latest", 6).put("keep", 2);
    rule.putArray("waiting");
    rule.putArray("expiring").add(3);
  }

  private static ObjectNode web(ObjectNode restore, String list) {
    return restore.putArray(list).addObject().put("owner", "acme").put("name", "web");
  }
}
