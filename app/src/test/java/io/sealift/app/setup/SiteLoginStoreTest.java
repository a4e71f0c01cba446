package io.sealift.app.setup;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.app.layout.MachineLayout;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.SiteApi;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.signature.AccessKey;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of the login that a join saves. */
class SiteLoginStoreTest {
  private static final URI SERVER = URI.create("https://north.example:8080/");
  private final X509Certificate authority =
      CertificateAuthority.create("test", Instant.now(), Duration.ofDays(1)).certificate();
  private final List<String> lines = new ArrayList<>();
  private final Path home;
  private final Map<String, String> environment;
  private final SiteLoginStore login;

  SiteLoginStoreTest(@TempDir Path home) throws Exception {
    this.home = home;
    environment = Map.of("HOME", home.toString());
    login = SiteLoginStore.of(environment, MachineLayout.PACKAGE, "shop", lines::add);
  }

  private ClientSettings join(String id) throws Exception {
    return login.save(
        SERVER,
        List.of(authority),
        new AccessKey(id, login.prepare(JoinToken.create(authority)).secret()));
  }

  private ClientSettings current() throws Exception {
    return new ClusterFinder(environment).find(Optional.empty(), Optional.empty()).settings();
  }

  @Test
  void anInterruptedJoinKeepsItsSecretButAnotherTokenGetsANewOne() throws Exception {
    JoinToken token = JoinToken.create(authority);
    SiteApi.JoiningLogin first = login.prepare(token);

    assertThat(login.prepare(token)).isEqualTo(first);
    assertThat(login.prepare(JoinToken.create(authority))).isNotEqualTo(first);
  }

  @Test
  void theLoginSurvivesALaterJoinAndFollowsTheServer() throws Exception {
    ClientSettings first = join("ak-1");
    assertThat(first.authorities().orElseThrow()).startsWith(home);
    assertThat(join("ak-1")).isEqualTo(first).isEqualTo(current());

    assertThat(join("ak-2").accessKey().secret()).isNotEqualTo(first.accessKey().secret());
    assertThat(lines).singleElement().asString().contains("replaces ak-1");
    login.updateServerAddress(URI.create("https://fresh.example/"));
    assertThat(current().endpoint()).hasHost("fresh.example");
  }

  @Test
  void anotherLoginKeepsItsNameAndStaysInUse() throws Exception {
    ClientSettings settings = new ClientSettings(SERVER, new AccessKey("ak-admin", "secret"));
    SavedContexts.of(environment).save("shop", settings);
    join("ak-1");
    login.describe(new AccountId("images"));

    assertThat(current()).isEqualTo(settings);
    assertThat(lines).last().asString().contains("--context shop-2");
  }

  @Test
  void rootRefusesALinkToADirectoryThatOthersCanChange() throws Exception {
    assumeMachine(EffectiveUser.isRoot(), "needs root");
    Path open = Files.createDirectory(home.resolve("open"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.createSymbolicLink(home.resolve(".config"), open);

    assertThatThrownBy(
            () -> SiteLoginStore.of(environment, MachineLayout.PACKAGE, "shop", lines::add))
        .hasMessageContaining("root does not trust");
  }
}
