package io.sealift.system.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.protocol.api.AccountApi;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.system.simulation.site.SimulatedSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Secrets are exchanged during a copy, as docs/reference/operations.md describes. */
@Tag("gate")
class SecretChangesTest extends JoinedClusterScenario {
  @BeforeEach
  void startSlowCopy() throws Exception {
    cluster.network().setLink(shop().machine(), Duration.ofMillis(10), 20_000);
    importBuild(2);
    cluster.run(Duration.ofSeconds(3));
    assertThat(availableAt(shop(), 2)).isEmpty();
  }

  @Test
  void theKeyThatSealsAccessKeysIsExchanged() throws Exception {
    Path keys = new CoordinatorDataDirectory(office.dataDirectory()).secretsFile();
    String fresh = Base64.getEncoder().encodeToString(new byte[32]) + "\n";

    for (String content : List.of(fresh + Files.readString(keys), fresh)) {
      AtomicFile.writePrivate(keys, content);
      office.stop();
      office.start();
      cluster.await("the head office is ready", office::isReady, TIMEOUT);
      cluster.run(Duration.ofSeconds(5));
    }

    assertThat(office.call(AccountApi.LIST_ACCOUNTS).accounts()).hasSize(1);
    awaitEverywhere(2);
  }

  @Test
  void theKeyRingsGetNewPasswords() throws Exception {
    for (SimulatedSite site : List.of(north(), shop())) {
      Path password = site.keyDirectory().resolve("password");
      AtomicFile.writePrivate(password, "new\n" + Files.readString(password));
      createKey(site);
      AtomicFile.writePrivate(password, "new\n");
    }

    awaitEverywhere(2);
    shop().stop();
    shop().start();
    cluster.await("the agent opens its key ring", shop()::isReady, TIMEOUT);
  }
}
