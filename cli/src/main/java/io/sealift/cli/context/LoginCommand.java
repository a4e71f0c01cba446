package io.sealift.cli.context;

import io.sealift.cli.command.Subcommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiConnectionDiagnosis;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.RestFailure;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.SiteApi;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.Pem;
import java.io.Console;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code login}: checks an access key and saves it with the cluster's address. The secret comes
 * from a prompt or from standard input, never from an argument: other users can read arguments.
 */
@Command(
    name = "login",
    description = {
      "Save the address and access key of a cluster.",
      "Paste the login from 'account key-create' when asked, or send it to standard input.",
      "Commands use this cluster from now on."
    })
public final class LoginCommand extends Subcommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_INPUT_BYTES = 64 << 10;

  @Parameters(
      paramLabel = "URL",
      arity = "0..1",
      description =
          "Use this address, and take only the key from the input: a login, or a file like"
              + " administrator.env.")
  private @Nullable String url;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "The cluster's ca.pem, for URL or in place of the login's certificate.")
  private String authorities = "";

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description =
          "Name to save the cluster under; by default its host name, with the port if needed.")
  private @Nullable String context;

  private record Saved(String context, String endpoint, AccountId accountId, String role) {}

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {

    SavedContexts contexts = SavedContexts.of(environment());
    ClientSettings settings = settings();
    URI endpoint = settings.endpoint();
    KnownSitesCache sitesCache =
        new KnownSitesCache(
            new ApiClient(settings, TIMEOUT, note -> {}).withProxyOf(environment()), environment());
    SessionJson session = sitesCache.refresh().session();
    String name = context == null ? contexts.nameFor(settings) : context;
    Optional<String> replacedKeyId =
        contexts.accessKeyId(name).filter(id -> !id.equals(settings.accessKey().id()));
    contexts.save(name, settings);
    if (!sitesCache.isWritten()) {
      commandOutput.line("warning: cannot save the sites, so this host will need the head office.");
    }
    AccountId account = session.accountId();
    commandOutput.result(new Saved(name, endpoint.toString(), account, session.role().name()));
    commandOutput.line(
        "Logged in to %s as %s. Saved as context '%s'.".formatted(endpoint, account, name));
    new ClusterFinder(environment()).overrideWarning(name).ifPresent(commandOutput::line);
    session
        .scope()
        .ifPresent(scope ->
            commandOutput.line("This access key may only %s.".formatted(scope.describe())));
    replacedKeyId.ifPresent(id ->
        commandOutput.line(
            "It replaces access key %s. With --context, you can save several keys.".formatted(id)));
  }

  private ClientSettings settings() throws IOException, InterruptedException, CommandFailure {
    String ca =
        authorities.isBlank()
            ? environment().getOrDefault(ClientSettings.AUTHORITIES, "")
            : authorities;
    Optional<Path> authoritiesFile = ClientSettings.authorities("--ca", ca);
    if (url == null) {
      ClientSettings login = ClientSettings.ofLogin("the input", readSecret());
      if (login.hasAuthorities() && authoritiesFile.isPresent() && authorities.isBlank()) {
        throw CommandFailure.usage("this login has the cluster's certificate: unset SEALIFT_CA");
      }
      return authoritiesFile.isEmpty()
          ? login
          : new ClientSettings(login.endpoint(), login.accessKey(), authoritiesFile);
    }
    URI endpoint = ClientSettings.endpoint("URL", url);
    requireServer(endpoint, authoritiesFile);
    String text = readSecret();
    Map<String, String> variables = ClusterFinder.parseVariables(text);
    AccessKey key =
        variables.containsKey(ClientSettings.ACCESS_KEY_SECRET)
            ? ClientSettings.accessKey(variables)
            : ClientSettings.ofLogin("the input", text).accessKey();
    return new ClientSettings(endpoint, key, authoritiesFile);
  }

  /** Checks that a server answers at the address, before the user types a secret. */
  private void requireServer(URI endpoint, Optional<Path> authoritiesFile)
      throws IOException, InterruptedException {
    Optional<SSLSocketFactory> socketFactory =
        authoritiesFile.isPresent()
            ? Optional.of(new ClusterSocketFactory(Pem.certificates(authoritiesFile.get())))
            : Optional.empty();
    try {
      var _ =
          ApiClient.anonymous(endpoint, socketFactory, Duration.ZERO)
              .withProxyOf(environment())
              .call(SiteApi.LIVE);
    } catch (RestFailure e) {
      // An error response also proves that the server is reachable, which is all that is checked
      // here.
    } catch (IOException e) {
      ApiConnectionDiagnosis.requireNoFault(endpoint, environment(), e);
      throw e;
    }
  }

  // System.console() is null without a terminal, because the launcher script sets the property
  // jdk.console.
  @SuppressWarnings("SystemConsoleNull")
  private String readSecret() throws IOException {
    @Nullable Console console = System.console();
    if (console == null) {
      return new String(readInput(MAX_INPUT_BYTES), StandardCharsets.UTF_8);
    }
    char @Nullable [] pasted = console.readPassword("Paste the login (not shown): ");
    return pasted == null ? "" : new String(pasted);
  }
}
