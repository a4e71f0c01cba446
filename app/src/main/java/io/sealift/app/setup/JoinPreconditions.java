package io.sealift.app.setup;

import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.app.run.KeyRingRestorer;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.SiteApi.JoinStatusJson;
import io.sealift.protocol.api.StoreJson;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that a joining machine has the store and the keys of its region.
 *
 * @param status what the coordinator knows of the join token's region, such as the ids of its store
 *     and key ring
 * @param force whether the user says that the store or the keys are lost
 * @param restoresKeyRing whether the join restores the key ring from a backup
 */
record JoinPreconditions(
    SettingsFile agent, JoinStatusJson status, boolean force, boolean restoresKeyRing) {
  /**
   * Returns {@code "store"} if this machine lacks the region's store, and {@code "key-ring"} if it
   * lacks the key ring. Fails instead, unless {@code --force} declares them lost.
   */
  List<String> lostParts(StoreAndKeySettings settings) throws IOException, CommandFailure {
    requireCompatibleAgent(settings);
    Path ringDirectory = Path.of(agent.get(SettingsFile.KEY_RING));
    KeyRingRestorer restorer =
        KeyRingRestorer.of(
            region(), settings, ringDirectory, Path.of(agent.get(SettingsFile.STORE)));
    Map<String, String> lostParts = new LinkedHashMap<>();
    if (status.storeId().isPresent() && !restorer.hasStore(status.storeId().get().value())) {
      requireNoBucket(restorer.store());
      lostParts.put("store", notMountedMessage(restorer.store(), "store"));
    }
    if (status.keyRingId().isPresent() && !restoresKeyRing && !hasRing(restorer)) {
      lostParts.put("key-ring", notMountedMessage(ringDirectory, "key-ring"));
    }
    if (!lostParts.isEmpty() && !mayBeLost()) {
      throw CommandFailure.refused(String.join("\n", lostParts.values()));
    }
    return List.copyOf(lostParts.keySet());
  }

  private void requireCompatibleAgent(StoreAndKeySettings settings)
      throws IOException, CommandFailure {
    String agentId = agent.get(SettingsFile.AGENT_ID);
    List<AgentId> otherAgents =
        status.agents().stream()
            .map(AgentJson::agentId)
            .filter(id -> !id.value().equals(agentId))
            .toList();
    Optional<String> singleAgentReason = status.store().flatMap(StoreJson::singleAgentReason);
    if (!otherAgents.isEmpty() && singleAgentReason.isPresent()) {
      throw CommandFailure.refused(
          "region %s can have only one agent: %s; agent %s runs already"
              .formatted(region(), singleAgentReason.get(), otherAgents.get(0)));
    }
    boolean usesVault =
        status
            .keyProtection()
            .filter(protection -> protection.kind() == KeyProtection.Kind.VAULT)
            .isPresent();
    if (usesVault && !settings.hasVault()) {
      throw CommandFailure.refused(
          "region %s uses Vault: add its keys.vault.* settings with --set".formatted(region()));
    }
    if (!usesVault && settings.hasVault() && agent.isNew() && hasAgents()) {
      throw CommandFailure.refused(
          "region %s does not use Vault: set up Vault for its running agents first"
              .formatted(region()));
    }
  }

  /**
   * Refuses the join, and says which {@code --store} to give, if this machine or the region uses an
   * S3 bucket. Call it after finding that the configured store is not the region's. Does nothing if
   * {@code --force} has validly declared the old store lost.
   */
  private void requireNoBucket(Path directory) throws IOException, CommandFailure {
    String url = agent.get(StoreAndKeySettings.URL);
    if (!mayBeLost()
        && (!url.isEmpty()
            || status.store().filter(store -> store.kind() == StoreStatus.Kind.S3).isPresent())) {
      throw CommandFailure.refused(
          "%s is not the store of region %s: give --store %s, on the region's own server%s"
              .formatted(
                  url.isEmpty() ? directory : url,
                  region(),
                  status
                      .store()
                      .flatMap(StoreJson::location)
                      .filter(UntrustedText::isWord)
                      .orElse("with its store"),
                  lostPartHint()));
    }
  }

  private String notMountedMessage(Path directory, String part) {
    return "%s is not the %s of region %s, which all its agents share: mount it there, or name it with --%s%s"
        .formatted(directory, part.replace('-', ' '), region(), part, lostPartHint());
  }

  /**
   * Whether this machine has the region's key ring. An unreadable key ring is an error, unless
   * {@code --force} declares it lost.
   */
  private boolean hasRing(KeyRingRestorer restorer) throws CommandFailure {
    try {
      return restorer.hasRing(status.keyRingId().orElseThrow().value());
    } catch (IOException e) {
      if (mayBeLost() && !KeyRingRestorer.isOutage(e)) {
        return false;
      }
      throw CommandFailure.refused(String.valueOf(e.getMessage()), e);
    }
  }

  private RegionId region() {
    return status.region();
  }

  private boolean hasAgents() {
    return !status.agents().isEmpty();
  }

  private boolean mayBeLost() {
    return force && !hasAgents();
  }

  private String lostPartHint() {
    return hasAgents()
        ? ""
        : "; if it is lost, add --force; to get the keys from the backup, use the line of 'sealift region add %s --recovery-key KEYFILE', with --replace if the whole disk is lost"
            .formatted(region());
  }
}
