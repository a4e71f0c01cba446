package io.sealift.client.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.site.KnownSitesCache.SavedSite;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.SitesJson;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.api.SitesJson.SiteJson;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownSitesCacheTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final List<SiteAgentJson> AGENTS =
      List.of(
          new SiteAgentJson(
              new Endpoint("agent", 8443), "agent-key", Optional.empty(), false, Optional.empty()));

  @TempDir Path home;

  static SitesJson answer(String signingKey, SiteJson... sites) {
    SessionJson session =
        new SessionJson(
            new AccountId("alice"),
            AccountRole.OPERATOR,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return new SitesJson(session, List.of(signingKey), List.of(sites));
  }

  private static ClientSettings settings(String accessKeyId) {
    return new ClientSettings(URI.create("http://office:1/"), new AccessKey(accessKeyId, "SECRET"));
  }

  private Map<String, String> environment() {
    return Map.of("HOME", home.toString());
  }

  private KnownSitesCache sites(String accessKeyId) {
    return new KnownSitesCache(new ApiClient(settings(accessKeyId), Duration.ZERO), environment());
  }

  private List<SavedSite> saved() {
    return sites("host").cached().orElseThrow().sites();
  }

  private void login() throws IOException {
    sites("host").save(answer("old", new SiteJson(SOUTH, AGENTS, Optional.empty(), false)));
  }

  private Path file() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve(".config/sealift/sites"))) {
      return files.findFirst().orElseThrow();
    }
  }

  @Test
  void eachAccessKeyHasAPrivateFileWithoutItsSecret() throws IOException {
    login();

    assertThat(saved()).containsExactly(new SavedSite(SOUTH, AGENTS, List.of("old"), true));
    assertThat(sites("other").cached()).isEmpty();
    assertThat(Files.getPosixFilePermissions(file())).isEqualTo(AtomicFile.PRIVATE);
    assertThat(file()).content().doesNotContain("SECRET");
  }

  @Test
  void aRemovedRegionKeepsItsAgentsAndKeys() throws IOException {
    login();
    sites("host").save(answer("new"));

    assertThat(saved()).containsExactly(new SavedSite(SOUTH, AGENTS, List.of("old"), false));
  }

  @Test
  void aSilentRegionKeepsItsAgentsAndKeys() throws IOException {
    login();
    sites("host")
        .save(answer("new", new SiteJson(SOUTH, List.of(), Optional.of("no agent"), false)));

    assertThat(saved()).containsExactly(new SavedSite(SOUTH, AGENTS, List.of("new", "old"), true));
  }

  @Test
  void anOldSigningKeyEndsWhenTheSiteHasCaughtUp() throws IOException {
    login();
    sites("host").save(answer("new", new SiteJson(SOUTH, AGENTS, Optional.of("slow"), false)));
    assertThat(saved().get(0).signingKeys()).containsExactly("new", "old");

    sites("host").save(answer("new", new SiteJson(SOUTH, AGENTS, Optional.empty(), false)));
    assertThat(saved().get(0).signingKeys()).containsExactly("new");
  }

  @Test
  void withoutAWritablePlaceTheSitesAreInMemory() throws IOException {
    Files.writeString(home.resolve(".config"), "no directory");
    KnownSitesCache sites = sites("host");
    sites.save(answer("key"));

    assertThat(sites.isWritten()).isFalse();
    assertThat(sites.cached()).isPresent();
  }

  @Test
  void aDamagedOrDeletedFileIsNone() throws IOException {
    login();
    Files.writeString(file(), "{");
    assertThat(sites("host").cached()).isEmpty();

    login();
    KnownSitesCache.delete(environment(), settings("host").variables());
    assertThat(sites("host").cached()).isEmpty();
  }

  @Test
  void anOldFileIsRefreshedOnce() throws IOException {
    login();
    assertThat(sites("host").claimRefresh()).isFalse();

    Files.setLastModifiedTime(file(), FileTime.from(Instant.EPOCH));
    assertThat(sites("host").claimRefresh()).isTrue();
    assertThat(sites("host").claimRefresh()).isFalse();
  }
}
