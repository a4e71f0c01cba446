package io.sealift.cli.command.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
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
