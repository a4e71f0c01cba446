package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import io.sealift.coordinator.problem.Receiver;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import io.sealift.system.cluster.TestDisk;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Notifications from the console to a receiver, through a real journal. */
@InBrowser
@OnSharedCluster
class NotifyConsoleIT {
  private final SharedCluster cluster;

  @RegisterExtension final ConsoleUsers users;

  NotifyConsoleIT(SharedCluster cluster) {
    this.cluster = cluster;
    this.users = new ConsoleUsers(cluster::endpoint);
  }

  @Test
  void aUrlGetsATestAndAReleaseAndIsRemoved(@TempDir Path work) throws Exception {
    try (Receiver receiver = new Receiver()) {
      ConsoleUser user = users.come().open("#/accounts").signedIn(cluster.administratorKey());
      user.button("Add a URL").click();
      user.page().locator("#notify-url").fill(receiver.url());
      user.examine("notify-add");
      user.confirm();

      Locator row = user.page().locator("tr:has-text('" + receiver.origin() + "')");
      user.act(row, "Send a test message");
      assertThat(user.page().locator("main")).containsText("has accepted the test message");
      assertThat(receiver.events()).contains("TEST ");
      assertThat(user.page().content()).doesNotContain(Receiver.SECRET);
      user.examine("notify-tested");

      Path disk = new TestDisk(23, 2, 2).write(work.resolve("web.raw"));
      cluster.client().importImage("north", "web", disk);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> receiver.events().contains("VERSION_RELEASED " + cluster.account() + "/web:1"));

      user.act(row, "Remove");
      user.confirm();
      assertThat(row).hasCount(0);
    }
  }
}
