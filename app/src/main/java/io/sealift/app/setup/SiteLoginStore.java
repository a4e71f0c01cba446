package io.sealift.app.setup;

import io.sealift.app.layout.MachineLayout;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteClient;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.api.SiteApi;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Stores the login that {@code join} creates for the user. Its files are kept outside the site's
 * directories, so that the agent cannot read or change them.
 *
 * @param authorities the user's copy of the cluster's CA certificates. The file name is specific to
 *     the site, so a saved login that refers to this file is known to come from {@code join}
 */
record SiteLoginStore(
    Map<String, String> environment, String region, Path authorities, Consumer<String> lines) {
  private static final int HASH_CHARACTERS = 12;
  private static final Duration SITE_TIMEOUT = Duration.ofSeconds(20);

  /**
   * Creates the store, whose files are in the user's configuration directory; writes nothing yet.
   * When run as root, refuses a directory that another Unix user, such as the one that runs the
   * agent, could modify.
   *
   * @param lines receives lines for the user
   */
  static SiteLoginStore of(
      Map<String, String> environment, MachineLayout layout, String region, Consumer<String> lines)
      throws IOException, CommandFailure {
    Path directory =
        SavedContexts.directory(environment)
            .orElseThrow(() ->
                CommandFailure.usage("HOME is not set: set it, because 'join' saves a login there"))
            .resolve("joined")
            .toAbsolutePath();
    RootPathChecks.requireOnlyRoot(directory, "HOME", "use sudo -H or sudo -i");
    String siteHash =
        Hashes.sha256Hex(layout.settings().toString().getBytes(StandardCharsets.UTF_8));
    return new SiteLoginStore(
        environment,
        region,
        directory.resolve("%s-%s.pem".formatted(region, siteHash.substring(0, HASH_CHARACTERS))),
        lines);
  }

  /**
   * Generates the secret for the user's new access key. Saves it before the join token is redeemed,
   * so that an interrupted join can be repeated.
   */
  SiteApi.JoiningLogin prepare(JoinToken token) throws IOException, CommandFailure {
    Optional<String> previousKeyId = savedAccessKey().map(AccessKey::id);
    String prefix = token.id() + " ";
    if (!Files.exists(pendingSecretFile())
        || !Files.readString(pendingSecretFile()).startsWith(prefix)) {
      Directories.createPrivate(Directories.parentOf(authorities));
      AtomicFile.writePrivate(
          pendingSecretFile(), prefix + AccessKey.random(new RandomIdSource()).secret());
    }
    return new SiteApi.JoiningLogin(
        Files.readString(pendingSecretFile()).substring(prefix.length()), previousKeyId);
  }

  /**
   * Saves this site's login, without changing the user's other saved logins.
   *
   * @param granted the access key, with the id from the coordinator and the secret from {@link
   *     #prepare}
   */
  ClientSettings save(URI server, List<X509Certificate> trusted, AccessKey granted)
      throws IOException, CommandFailure {
    Optional<AccessKey> previousKey = savedAccessKey();
    AccessKey key = previousKey.filter(old -> old.id().equals(granted.id())).orElse(granted);
    AtomicFile.writePrivate(authorities, Pem.of(trusted));
    ClientSettings settings = write(server, key);
    Files.deleteIfExists(pendingSecretFile());
    previousKey
        .filter(old -> !old.equals(key))
        .ifPresent(old ->
            lines.accept(
                "A new access key replaces %s from the earlier join. Repeat each 'image follow' that uses it."
                    .formatted(old.id())));
    return settings;
  }

  /**
   * Updates the server address in the saved login. Does nothing if this user has no login for the
   * site.
   */
  void updateServerAddress(URI server) throws IOException, CommandFailure {
    Optional<AccessKey> key = savedAccessKey();
    if (key.isPresent()) {
      var _ = write(server, key.get());
    }
  }

  void describe(AccountId account) throws CommandFailure {
    String name = contextName();
    lines.accept(
        "You can pull the images of account %s in %s. Saved as context '%s'."
            .formatted(account, region, name));
    Optional<String> otherContext =
        SavedContexts.of(environment).current().filter(current -> !current.equals(name));
    new ClusterFinder(environment)
        .overrideWarning(name)
        .or(() ->
            otherContext.map(current ->
                "Here, commands still use context '%s', unless you add --context %s."
                    .formatted(current, name)))
        .ifPresent(lines);
  }

  /**
   * Waits until the site's agent accepts the new access key, and caches the agent's address, so
   * that the login then works without the head office.
   */
  void awaitSite(ClientSettings settings) throws InterruptedException {
    SiteRequestRouter router =
        new SiteRequestRouter(
            new ApiClient(settings, Duration.ZERO).withProxyOf(environment),
            environment,
            UserMessages.to(line -> {}));
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, SITE_TIMEOUT);
    while (true) {
      try {
        String _ = router.askOnlySite(region, SiteClient::check);
        return;
      } catch (IOException e) {
        if (retries.isTimedOut()) {
          lines.accept("warning: the login does not work at this site yet: " + e.getMessage());
          return;
        }
        retries.pause();
      }
    }
  }

  /**
   * Returns the name under which the login is saved: the region's name, with a numeric suffix if
   * that name is taken.
   */
  String contextName() throws CommandFailure {
    Map<String, Map<String, String>> contexts = SavedContexts.of(environment).all();
    String freeName = region;
    for (int number = 2; contexts.containsKey(freeName); number++) {
      freeName = region + "-" + number;
    }
    return contexts.entrySet().stream()
        .filter(entry -> entry.getKey().matches(Pattern.quote(region) + "(-[0-9]+)?"))
        .filter(entry ->
            authorities.toString().equals(entry.getValue().get(ClientSettings.AUTHORITIES)))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(freeName);
  }

  private Optional<AccessKey> savedAccessKey() throws CommandFailure {
    Map<String, String> variables = SavedContexts.of(environment).all().get(contextName());
    return variables == null ? Optional.empty() : Optional.of(ClientSettings.accessKey(variables));
  }

  private ClientSettings write(URI server, AccessKey key) throws IOException, CommandFailure {
    ClientSettings settings = new ClientSettings(server, key, Optional.of(authorities));
    SavedContexts.of(environment).saveWithoutSwitching(contextName(), settings);
    return settings;
  }

  private Path pendingSecretFile() {
    return Path.of(authorities + ".pending");
  }
}
