package io.sealift.coordinator.account;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.AccessKeyUse;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.runtime.telemetry.TraceParentFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Tracks when each access key was last used, at this coordinator or at a site, and saves these
 * times to the journal. Thread-safe.
 */
public final class AccessKeyUseTracker {
  /**
   * How often {@link #flush} should be called. A crash loses the last-use times collected since the
   * previous call.
   */
  public static final Duration FLUSH_INTERVAL = Duration.ofSeconds(30);

  private static final int BATCH_SIZE = 1_000;

  private final Map<String, Instant> unsavedUses = new ConcurrentHashMap<>();

  void recordUse(CallerIdentity caller, Instant now) {
    unsavedUses.put(caller.accessKeyId(), now.truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Records the access keys that an agent reports as used by hosts at its site. Ignores other
   * messages.
   */
  public void onAgentMessage(ClusterStateReplica replica, AgentMessage message, Instant at) {
    if (message instanceof AgentMessage.ViewApplied report) {
      report.usedAccessKeys().stream()
          .filter(id -> replica.read(state -> canReadInRegion(state, id, report.region())))
          .forEach(id -> unsavedUses.put(id, at.truncatedTo(ChronoUnit.SECONDS)));
    }
  }

  private static boolean canReadInRegion(ClusterState state, String accessKeyId, RegionId region) {
    return state.accessKeys().ownerOf(accessKeyId).flatMap(state::account).stream()
        .flatMap(account -> account.accessKeys().stream())
        .anyMatch(key -> key.id().equals(accessKeyId) && key.readsIn(region));
  }

  /**
   * Returns when the access key was last used, or empty if never. Not every use is recorded, so the
   * result can be up to {@link AccessKeyUse#PRECISION} too early.
   */
  public Optional<Instant> lastUsedAt(ClusterState state, String accessKeyId) {
    return Optional.ofNullable(unsavedUses.get(accessKeyId))
        .filter(at -> state.accessKeys().isNewUse(accessKeyId, at))
        .or(() -> AccessKeyUse.last(state, accessKeyId));
  }

  /**
   * Sends the unsaved last-use times of access keys to the engine. If that fails, the next call
   * retries.
   */
  public void flush(ClusterStateReplica replica, CommandSender sender) {
    replica.visit(state ->
        unsavedUses
            .entrySet()
            .removeIf(use -> !state.accessKeys().isNewUse(use.getKey(), use.getValue())));
    Map<String, Instant> batch =
        unsavedUses.entrySet().stream()
            .limit(BATCH_SIZE)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    if (!batch.isEmpty()) {
      var _ =
          sender.send(
              Account.FIRST_ADMINISTRATOR,
              new TraceParentFactory().newTrace(),
              new AccountCommand.RecordKeyUses(batch));
    }
  }
}
