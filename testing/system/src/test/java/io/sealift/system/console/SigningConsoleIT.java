package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.process.SshKeygen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console shows who has signed a version, and lets a rule require a signature. */
@InBrowser
@OnSharedCluster
class SigningConsoleIT {
  private final SharedCluster cluster;
  private final Path disk;
  private final Path privateKey;
  private final String publicKey;
  private final String fingerprint;
  @RegisterExtension final ConsoleUsers users;

  SigningConsoleIT(SharedCluster cluster, @TempDir Path work) throws IOException {
    this.cluster = cluster;
    users = new ConsoleUsers(cluster::endpoint);
    disk = new TestDisk(33, 1, 2).write(work.resolve("disk.raw"));
    privateKey = SshKeygen.createKey(work.resolve("ci"));
    publicKey = Files.readString(work.resolve("ci.pub")).strip();
    fingerprint = PublisherKey.parse(publicKey).fingerprint();
  }

  private String importSigned(String name) {
    return cluster.client().importImage(NORTH, name, disk, "--sign=" + privateKey);
  }

  private ConsoleUser at(String view) {
    return users.come().open(view).signedIn(cluster.administratorKey());
  }

  private ConsoleUser inNewRule(String name) {
    importSigned(name);
    ConsoleUser user = at("#/versions/" + name);
    user.button("Set rule").click();
    user.tick(SOUTH);
    return user;
  }

  @Test
  void anImageAndItsVersionNameTheirSigner() {
    ConsoleUser user = at("#/images/" + importSigned("signed"));
    assertThat(user.page().locator("dt:text-is('Signed by') + dd")).hasText(fingerprint);

    user.open("#/versions/signed?version=1");
    assertThat(user.page().locator(".versions dt:text-is('Signed by') + dd")).hasText(fingerprint);
    user.examine("version-signed");
  }

  @Test
  void aRuleTakesAPublicKeyAndKeepsItAtALaterChange() {
    ConsoleUser user = inNewRule("required");
    user.page().fill("#rule-trust", publicKey);
    user.confirm();
    user.button("Change rule").click();
    user.page().fill("#rule-keep", "77");
    user.confirm();

    user.page().locator(".rule dd:text-is('77')").waitFor();
    assertThat(user.page().locator(".rule .ssh-key code")).hasText(fingerprint);
  }

  @Test
  void aPastedPrivateKeyStaysInTheBrowser() throws IOException {
    ConsoleUser user = inNewRule("mistake");
    List<String> sent = new ArrayList<>();
    user.page().onRequest(request -> sent.add(String.valueOf(request.postData())));
    user.page().clock().install();

    user.page().fill("#rule-trust", Files.readString(privateKey));
    assertThat(user.page().locator("dialog")).containsText("That is a private key");
    // The preview sends a change only after a pause.
    user.page().clock().runFor(2_000);
    user.page().fill("#rule-trust", publicKey);
    user.confirm();
    user.button("Change rule").waitFor();

    assertThat(sent)
        .anyMatch(body -> body.contains(publicKey))
        .noneMatch(body -> body.contains("PRIVATE KEY"));
  }
}
