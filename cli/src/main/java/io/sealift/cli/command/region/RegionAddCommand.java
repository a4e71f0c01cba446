package io.sealift.cli.command.region;

import io.sealift.cli.argument.RecoveryKeyOption;
import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.OperationWaiter;
import io.sealift.cli.command.account.AccountListCommand;
import io.sealift.cli.terminal.SecretOutput;
import io.sealift.client.ApiClient;
import io.sealift.client.BackupDownloader;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.OperationAccepted;
import io.sealift.protocol.api.OperationJson;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.AddedRegion;
import io.sealift.protocol.api.RegionApi.NewRegion;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SiteApi.JoinTokenJson;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code region add}: adds a region if it is new, and prints the command that joins a machine to
 * the region.
 */
@Command(
    name = "add",
    description = {
      "Add a region, and print the command that joins a machine to it.",
      "For an existing region, it prints a new command: for a further agent, or after a certificate"
          + " has expired.",
      "With --recovery-key, the command also brings the region's keys back from its backup.",
      "Administrators only."
    })
public final class RegionAddCommand extends ClientCommand {
  /**
   * How long {@code --replace} waits for the coordinator to consider the region's old machine dead.
   * The coordinator notices only missing heartbeats, so this exceeds an idle agent's heartbeat
   * interval.
   */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMinutes(4);

  @Parameters(paramLabel = "REGION", description = "Name of the region.")
  private String region = "";

  @Option(
      names = "--replace",
      description =
          "The site's disk is lost: give up its images and certificates, and its keys unless you"
              + " add --recovery-key. The region keeps its settings, and rules refill it.")
  private boolean replace;

  @Option(
      names = "--force",
      description = "With --replace, also give up the only copy of an image.")
  private boolean force;

  @Option(
      names = "--images-of",
      paramLabel = "ACCOUNT",
      description =
          "The machine gets a login that can pull this account's images in the region. By default"
              + " the region's last choice, or else your account; 'none' for no login.")
  private @Nullable String imagesOf;

  @Mixin private RecoveryKeyOption recoveryKey = new RecoveryKeyOption();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "With --recovery-key, take the last backup up to this time, as 2026-03-01T12:00:00Z.")
  private @Nullable Instant at;

  private Optional<ReencryptedKeyRing> reencryptedRing = Optional.empty();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RegionId id = RegionNameParser.parse("REGION", region);
    if (force && !replace) {
      throw CommandFailure.usage("--force: needs --replace");
    }
    requireAccount(client);
    reencryptedRing = openBackup(client, id);
    if (replace) {
      replace(client, id);
      return;
    }
    boolean exists = RegionResolver.listRegions(client).contains(id.value());
    AddedRegion added = client.call(RegionApi.ADD_REGION, new NewRegion(id));
    String statusMessage =
        exists ? "Region %s exists.".formatted(id) : "Added region %s.".formatted(id);
    if (reencryptedRing.isEmpty() && !client.call(SiteApi.LIST_CERTIFICATES).hasAuthority()) {
      commandOutput.result(added);
      commandOutput.line(
          "%s This cluster signs no certificates, so there is no join token. With 'sealift up', restart it with all regions in --regions. Otherwise, start an agent with agent.region = %s (docs/guides/own-kafka.md)."
              .formatted(statusMessage, id));
      String user = added.principal();
      if (!user.equals(Principals.agent(id))) {
        printNote(
            "Only if Kafka's users are certificates from 'sealift init certificates': the agent is now the user %s, so first run 'sealift init kafka' with --regions %s --user %1$s. That ends the access of the region's earlier users. A SASL user needs no change."
                .formatted(user, id));
      }
      return;
    }
    printJoinCommand(client, id, statusMessage);
    if (exists && imagesOf != null) {
      printNote(
          "Logins from earlier joins work until you disable them. To see them: "
              + hints().command("account list"));
    }
  }

  /** Checks that the account in {@code --images-of} exists, before the command changes anything. */
  private void requireAccount(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    if (imagesOf != null && !imagesOf.equals(SiteApi.NewJoinToken.NO_ACCOUNT)) {
      var _ = AccountListCommand.accounts(client, Optional.of(imagesOf));
    }
  }

  /**
   * Decrypts the key ring's backup. Called first, so that a wrong key or a damaged backup fails the
   * command before it changes anything.
   */
  private Optional<ReencryptedKeyRing> openBackup(ApiClient client, RegionId id)
      throws IOException, InterruptedException, CommandFailure {
    Optional<RecoveryKey> key = recoveryKey.read(input());
    if (key.isEmpty()) {
      if (at != null) {
        throw CommandFailure.usage("--at: needs --recovery-key");
      }
      return Optional.empty();
    }
    var ring =
        ReencryptedKeyRing.of(BackupDownloader.of(client, key.get()), id, Optional.ofNullable(at));
    Instant storedAt = ring.source().storedAt();
    if (!ring.source().inUse() && !(replace && force)) {
      throw CommandFailure.refused(
          "the backup of %s has a key ring that %s has given up, and that may be stolen; to use it in place of the present one, add --replace --force"
              .formatted(ReadableTime.withSeconds(storedAt), id));
    }
    printNote(
        "The keys of %s come from its backup of %s (%s)."
            .formatted(
                id,
                ReadableTime.withSeconds(storedAt),
                QuantityFormat.age(storedAt, Instant.now())));
    if (!ring.source().inUse()) {
      printNote(
          hints()
              .hint(
                  Remedy.of(
                      "To list your own keys again after the join", "rebuild", "--region", id)));
    }
    return Optional.of(ring);
  }

  private void replace(ApiClient client, RegionId id)
      throws IOException, InterruptedException, CommandFailure {
    var request = new RegionApi.Replacement(force, reencryptedRing.map(ReencryptedKeyRing::ringId));
    OperationJson losses =
        new OperationWaiter(this, client).await(replaceWhenSilent(client, id, request));
    losses.lines().orElse(List.of()).forEach(this::printNote);
    losses.result().ifPresent(this::printNote);
    printJoinCommand(client, id, "The old machine of %s has no access any more.".formatted(id));
  }

  /**
   * Asks the coordinator to replace the region's machine, and retries until the old machine's
   * heartbeat has timed out. Gives up if an agent sends a new heartbeat.
   */
  private OperationAccepted replaceWhenSilent(
      ApiClient client, RegionId id, RegionApi.Replacement request)
      throws IOException, InterruptedException {
    RetryLoop retries =
        new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION, HEARTBEAT_TIMEOUT);
    List<Instant> initialHeartbeats = heartbeats(client, id);
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return client.call(RegionApi.REPLACE_MACHINE.of(id), request);
      } catch (RestFailure e) {
        if (!e.is(RefusalReason.AGENT_RUNS)
            || retries.isTimedOut()
            || !initialHeartbeats.containsAll(heartbeats(client, id))) {
          throw e;
        }
      }
      if (isFirst) {
        printNote(
            "%s was heard a moment ago. Waiting up to 3 minutes, to be sure that its machine is dead."
                .formatted(id));
      }
      retries.pause();
    }
  }

  private static List<Instant> heartbeats(ApiClient client, RegionId id)
      throws IOException, InterruptedException {
    return client.call(RegionApi.LIST_AGENTS).agents().stream()
        .filter(agent -> agent.region().equals(id))
        .map(AgentJson::at)
        .toList();
  }

  private void printJoinCommand(ApiClient client, RegionId id, String statusMessage)
      throws IOException, InterruptedException {
    var request =
        new SiteApi.NewJoinToken(
            Optional.empty(),
            reencryptedRing.map(ReencryptedKeyRing::file),
            Optional.ofNullable(imagesOf));
    JoinTokenJson created = client.call(SiteApi.CREATE_JOIN_TOKEN.of(id), request);
    JoinTokenJson token = reencryptedRing.map(ring -> ring.addTo(created)).orElse(created);
    printNote(
        statusMessage
            + " Run this as root on %s machine. It works once, within an hour:"
                .formatted(replace ? "the new" : "its"));
    SecretOutput.protect(messages());
    commandOutput.result(token);
    commandOutput.line(token.command());
    token
        .imagesOf()
        .ifPresent(account ->
            printNote(
                "The machine can then pull the images of account %s in %s."
                    .formatted(account, id)));
    if (token.url().startsWith("https://127.0.0.1:")) {
      printNote(
          "No other machine can reach this address. With 'sealift up', restart it with all regions"
              + " in --regions. With Compose, set SEALIFT_PUBLIC_HOST.");
    }
  }
}
