package io.sealift.client.site;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.SavedContexts;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SitesJson;
import io.sealift.protocol.api.SitesJson.SiteAgentJson;
import io.sealift.protocol.api.SitesJson.SiteJson;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A host's cache of the agents and signing keys of the sites that one access key may use. It is in
 * a private file below the user's configuration directory, and has no secret. If that file cannot
 * be written, the cache is kept only in memory. Safe for use by many threads.
 */
public final class KnownSitesCache {
  private static final Duration REFRESH_INTERVAL = Duration.ofDays(1);

  private final ApiClient client;
  private final Optional<Path> file;
  private volatile Optional<CachedSites> cached;
  private volatile boolean isWritten;

  /**
   * The cached sites, as stored in the cache file.
   *
   * @param session describes the access key and its account
   */
  public record CachedSites(SessionJson session, List<SavedSite> sites) {
    Optional<SavedSite> site(String region) {
      return sites.stream().filter(site -> site.region().value().equals(region)).findFirst();
    }
  }

  /**
   * The cached agents and signing keys of one region.
   *
   * @param signingKeys the coordinators' keys that may have signed the site's images
   * @param isListed false if the region is missing from the last site list that a coordinator sent,
   *     for example because it was removed
   */
  public record SavedSite(
      RegionId region, List<SiteAgentJson> agents, List<String> signingKeys, boolean isListed) {}

  /**
   * Loads the cache file for the client's cluster address and access key. A damaged file is treated
   * as missing.
   */
  public KnownSitesCache(ApiClient client, Map<String, String> environment) {
    this.client = client;
    file = file(environment, client.endpoint().toString(), client.accessKey().id());
    cached = file.flatMap(KnownSitesCache::read);
  }

  private static Optional<Path> file(
      Map<String, String> environment, String endpoint, String accessKeyId) {
    String name = fileName(endpoint + accessKeyId) + ".json";
    return SavedContexts.directory(environment)
        .map(configDirectory -> configDirectory.resolve("sites").resolve(name));
  }

  private static Optional<CachedSites> read(Path file) {
    return ClientStateFileCodec.file(file, CachedSites.class).readOrEmpty();
  }

  /**
   * Deletes the cache file of a saved login.
   *
   * @param context the login's {@code SEALIFT_*} variables
   */
  public static void delete(Map<String, String> environment, Map<String, String> context)
      throws IOException {
    Optional<Path> file =
        file(
            environment,
            context.getOrDefault(ClientSettings.ENDPOINT, ""),
            context.getOrDefault(ClientSettings.ACCESS_KEY_ID, ""));
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
      Files.deleteIfExists(accountFile(file.get()));
    }
  }

  /**
   * Falls back to the sites cached for another access key of this cluster, when a new key is first
   * used during an outage. Returns false if there are none.
   */
  synchronized boolean loadFromOtherKey() {
    try {
      if (cached.isEmpty() && file.isPresent()) {
        String clusterPrefix = fileName(client.endpoint().toString());
        cached =
            Directories.list(Directories.parentOf(file.get())).stream()
                .filter(
                    candidate -> String.valueOf(candidate.getFileName()).startsWith(clusterPrefix))
                .max(Comparator.comparingLong(candidate -> candidate.toFile().lastModified()))
                .flatMap(KnownSitesCache::read);
      }
    } catch (IOException e) {
      return false;
    }
    return cached.isPresent();
  }

  /** Throws if the cache file exists but needs a newer release of Sealift. */
  void requireUsable() throws IOException {
    if (file.isPresent()) {
      var _ = ClientStateFileCodec.file(file.get(), CachedSites.class).readUnlessDamaged();
    }
  }

  private static String fileName(String text) {
    return text.replaceAll("[^A-Za-z0-9.-]+", "_");
  }

  public Optional<CachedSites> cached() {
    return cached;
  }

  /**
   * Fetches the list of sites from a coordinator, caches it, and returns it. The coordinator first
   * waits some seconds until the online sites have applied all changes.
   */
  public SitesJson refresh() throws IOException, InterruptedException {
    SitesJson sites = client.call(RegionApi.LIST_SITES);
    save(sites);
    return sites;
  }

  /**
   * Merges a coordinator's answer into the cache.
   *
   * @throws IOException if the answer moves the access key to another account
   */
  synchronized void save(SitesJson sites) throws IOException {
    // Read the file again, because another process may have saved further agents.
    Optional<CachedSites> saved = file.flatMap(KnownSitesCache::read);
    requireSameAccount(saved, sites.session().accountId());
    CachedSites merged = merge(saved.or(() -> cached), sites);
    cached = Optional.of(merged);
    try {
      if (file.isPresent()) {
        Directories.createPrivate(Directories.parentOf(file.get()));
        var stateFile = ClientStateFileCodec.file(file.get(), CachedSites.class).asShared();
        if (Files.isReadable(file.get())) {
          stateFile.update(merged);
        } else {
          stateFile.write(merged);
        }
        isWritten = true;
      }
    } catch (IOException e) {
      isWritten = false;
    }
  }

  /**
   * An access key never changes its account. If its secret names none, the first answer on this
   * host counts, as with SSH's known hosts.
   */
  private void requireSameAccount(Optional<CachedSites> saved, AccountId claimedAccount)
      throws IOException {
    Optional<AccountId> accountInSecret = client.accessKey().account();
    AccountId expectedAccount =
        accountInSecret.isPresent()
            ? accountInSecret.get()
            : pinnedAccount(
                saved
                    .or(() -> cached.filter(sites -> file.isEmpty()))
                    .map(sites -> sites.session().accountId())
                    .orElse(claimedAccount));
    if (!expectedAccount.equals(claimedAccount)) {
      throw new UntrustedImageException(
          "the cluster says that access key %s belongs to account %s, but it belongs to %s; tell your administrator, because the head office may be compromised"
              .formatted(client.accessKey().id(), claimedAccount, expectedAccount));
    }
  }

  /**
   * Returns the account that this host has first seen for the access key, and saves it if this is
   * the first time. It has a file of its own that is never rewritten, because a hostile head office
   * can make the cache file unreadable.
   *
   * @throws IOException if that file exists, but cannot be read
   */
  private AccountId pinnedAccount(AccountId firstAccount) throws IOException {
    Optional<Path> accountFile = file.map(KnownSitesCache::accountFile);
    if (accountFile.isEmpty()) {
      return firstAccount;
    }
    if (Files.exists(accountFile.get())) {
      try {
        return new AccountId(Files.readString(accountFile.get()).strip());
      } catch (IllegalArgumentException e) {
        throw new IOException(
            accountFile.get() + " is damaged; write the name of this login's account into it", e);
      }
    }
    try {
      Directories.createPrivate(Directories.parentOf(accountFile.get()));
      AtomicFile.createPrivate(accountFile.get(), firstAccount + "\n");
    } catch (IOException e) {
      isWritten = false; // As for the cache, a host without a writable directory remembers nothing.
    }
    return firstAccount;
  }

  private static Path accountFile(Path cacheFile) {
    return Directories.parentOf(cacheFile)
        .resolveSibling("accounts")
        .resolve(String.valueOf(cacheFile.getFileName()).replaceFirst("json$", "txt"));
  }

  /** Whether the last fetched list of sites was written to the cache file. */
  public boolean isWritten() {
    return isWritten;
  }

  /**
   * Returns whether this process should do the cache's daily refresh. Processes coordinate through
   * the file's modification time; a wrong clock causes only one extra refresh.
   */
  boolean claimRefresh() {
    try {
      Instant now = Instant.now();
      if (file.isEmpty()
          || Duration.between(Files.getLastModifiedTime(file.get()).toInstant(), now)
                  .abs()
                  .compareTo(REFRESH_INTERVAL)
              < 0) {
        return false;
      }
      RootPathChecks.requireSafeLocation(file.get());
      Files.setLastModifiedTime(file.get(), FileTime.from(now));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Merges a coordinator's site list into the cache. Agents of removed regions are kept, so that
   * VMs there can still start. Old signing keys are kept for sites that have not caught up yet.
   */
  public static CachedSites merge(Optional<CachedSites> previous, SitesJson response) {
    Map<RegionId, SavedSite> sites = new LinkedHashMap<>();
    for (SavedSite site : previous.map(CachedSites::sites).orElse(List.of())) {
      if (!site.agents().isEmpty()) {
        sites.put(
            site.region(), new SavedSite(site.region(), site.agents(), site.signingKeys(), false));
      }
    }
    for (SiteJson site : response.sites()) {
      SavedSite previousSite = sites.get(site.region());
      Set<String> keys = new LinkedHashSet<>(response.signingKeys());
      if (previousSite != null && (site.agents().isEmpty() || site.behind().isPresent())) {
        keys.addAll(previousSite.signingKeys());
      }
      List<SiteAgentJson> agents =
          previousSite != null && site.agents().isEmpty() ? previousSite.agents() : site.agents();
      sites.put(site.region(), new SavedSite(site.region(), agents, List.copyOf(keys), true));
    }
    return new CachedSites(response.session(), List.copyOf(sites.values()));
  }
}
