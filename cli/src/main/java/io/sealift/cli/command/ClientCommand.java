package io.sealift.cli.command;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.ClusterSettingsSource;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.SessionJson;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** A command that calls a coordinator or a site. */
public abstract class ClientCommand extends InterruptibleCommand {
  private static final Duration OUTAGE_RETRY_TIMEOUT = Duration.ofSeconds(8);

  private ClusterSettingsSource clusterSource =
      new ClusterSettingsSource.Environment(ClientSettings.ENDPOINT);
  private URI consoleUrl = URI.create("");
  private Optional<ApiClient> currentClient = Optional.empty();
  private Optional<ClusterFinder.Cluster> currentCluster = Optional.empty();

  @Mixin private ClientOptions options = new ClientOptions();

  /**
   * Runs the command against the cluster.
   *
   * @throws CommandFailure to end the command with the failure's message and exit code
   */
  protected abstract void run(ApiClient client)
      throws IOException, InterruptedException, CommandFailure;

  @Override
  protected void run() throws IOException, InterruptedException, CommandFailure {
    ClusterFinder.Cluster cluster = options.findCluster(environment(), this::printNote);
    clusterSource = cluster.source();
    consoleUrl = cluster.console().resolve("console/");
    currentCluster = Optional.of(cluster);
    ApiClient client = newClient(cluster);
    try {
      run(
          spec().qualifiedName().matches(".* " + Remedy.OWNER_ONLY_COMMANDS_REGEX)
              ? switchToOwnerAccount(client).orElse(client)
              : client);
    } finally {
      printConsequences();
    }
  }

  /** Prints the consequences of the changes so far. A command calls this before a long wait. */
  protected final void printConsequences() {
    commandOutput.takeConsequenceLines().forEach(this::printNote);
  }

  private ApiClient newClient(ClusterFinder.Cluster cluster) {
    ApiClient client =
        new ApiClient(
                cluster.settings().forAccount(hints().account()),
                OUTAGE_RETRY_TIMEOUT,
                this::printNote)
            .withProxyOf(environment())
            .failingWhile(cluster.isStopped())
            .reportingTo(commandOutput::addConsequences);
    currentClient = Optional.of(client);
    return client;
  }

  /**
   * Returns a client that acts for the account OWNER, if an administrator has written the image
   * arguments as {@code OWNER/NAME}. Returns empty unless all arguments have the same owner, so
   * that a name without an owner never means another account's image.
   */
  protected final Optional<ApiClient> switchToOwnerAccount(ApiClient client)
      throws IOException, InterruptedException {
    List<Optional<String>> owners =
        spec().positionalParameters().stream()
            .flatMap(parameter -> parameter.originalStringValues().stream())
            .map(text ->
                ImageName.parse(text)
                    .flatMap(ImageName::account)
                    .filter(ClientCommand::isValidAccountId))
            .distinct()
            .toList();
    if (owners.size() != 1 || owners.get(0).isEmpty() || administratorAccount(client).isEmpty()) {
      return Optional.empty();
    }
    spec().findOption(Remedy.ACCOUNT_OPTION).setValue(owners.get(0).orElseThrow());
    return Optional.of(newClient(currentCluster.orElseThrow()));
  }

  /**
   * Returns the caller's account id if the caller is an administrator and has not passed {@code
   * --account}.
   */
  protected final Optional<AccountId> administratorAccount(ApiClient client)
      throws IOException, InterruptedException {
    if (hints().account().isPresent()) {
      return Optional.empty();
    }
    SessionJson session = client.call(AccountApi.GET_SESSION);
    return session.role() == AccountRole.ADMINISTRATOR
        ? Optional.of(session.accountId())
        : Optional.empty();
  }

  /**
   * Returns an object that waits until the sites have applied the latest changes. A command that
   * changes images or access rights must wait on it before it exits.
   */
  protected final SiteSyncWaiter siteSync() {
    return new SiteSyncWaiter(
        new KnownSitesCache(currentClient.orElseThrow(), environment()), messages());
  }

  /**
   * Returns a router that sends read requests directly to the sites' agents, using the addresses
   * that this host has cached for the client's access key.
   */
  protected final SiteRequestRouter siteRouter(ApiClient client) {
    return new SiteRequestRouter(client, environment(), messages());
  }

  /**
   * Describes for the user where the cluster's address was configured, for example {@code context
   * berlin}.
   */
  protected final String describeClusterSource() {
    Path workingDirectory = Path.of("").toAbsolutePath();
    if (isInteractive()
        && clusterSource instanceof ClusterSettingsSource.Directory trial
        && trial.path().startsWith(workingDirectory)
        && !trial.path().equals(workingDirectory)) {
      return new ClusterSettingsSource.Directory(workingDirectory.relativize(trial.path()))
          .toString();
    }
    return clusterSource.toString();
  }

  /** The name of the saved login that the command uses, if it uses one. */
  protected final Optional<String> contextName() {
    return clusterSource instanceof ClusterSettingsSource.Context context
        ? Optional.of(context.name())
        : Optional.empty();
  }

  /**
   * Returns the web console's URL. A local cluster from {@code sealift up} serves it without TLS,
   * to avoid browser warnings.
   */
  protected final URI consoleUrl() {
    return consoleUrl;
  }

  private static boolean isValidAccountId(String text) {
    try {
      var _ = new AccountId(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
