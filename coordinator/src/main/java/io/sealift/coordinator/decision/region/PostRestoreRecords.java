package io.sealift.coordinator.decision.region;

import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Account.StoredAccessKey;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.OperationState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Computes the records that a restore appends to the journal after the backup's own records. They
 * are written in the same transaction, so no coordinator ever sees the backup without them.
 *
 * <p>The records mark the journal as restored, and give each entity its {@link RestoreTreatment}.
 * Confined to one thread.
 */
public final class PostRestoreRecords {
  private static final String ADMINISTRATOR_KEY = Account.KIND + Account.FIRST_ADMINISTRATOR;

  /**
   * The backup's records of earlier restores and of the first administrator. They tell when the
   * backed-up journal began, so that this restore can be dated later.
   */
  private final ClusterState journalStartRecords = new ClusterState();

  private final Map<String, Entity> affected = new TreeMap<>();
  private int highestVersion;

  /**
   * Must be called for each journal record of the backup, in order, before {@link #records}. An
   * empty entity is a tombstone.
   */
  public void read(String key, Optional<Entity> entity) {
    if (entity.orElse(null) instanceof Image image) {
      highestVersion = Math.max(highestVersion, image.version().number());
    } else if (entity.orElse(null) instanceof ImageNameRecord nameRecord) {
      highestVersion = Math.max(highestVersion, nameRecord.deletedUpTo());
    } else if (entity.orElse(null) instanceof HighestUsedVersion used) {
      highestVersion = Math.max(highestVersion, used.number());
    }
    if (List.of(Restore.KEY, FinishedRestore.KEY, ADMINISTRATOR_KEY).contains(key)) {
      journalStartRecords.apply(key, entity.orElse(null));
    }
    affected.remove(key);
    entity.filter(PostRestoreRecords::isAffected).ifPresent(value -> affected.put(key, value));
  }

  private static boolean isAffected(Entity entity) {
    return switch (RestoreTreatment.of(entity)) {
      case FACT, RESUMED, DEFERRED -> false;
      case SUSPENDED ->
          !(entity instanceof Region region) || region.status() == Region.Status.ADDED;
      case VOIDED ->
          !(entity instanceof Operation operation) || operation.state() == OperationState.RUNNING;
      case DROPPED -> true;
    };
  }

  /**
   * Returns the records to append to the journal after the backup's records, in order. An empty
   * value is a tombstone.
   *
   * @param administratorKey a new key, which is the only one that works after the restore
   */
  public Map<String, Optional<Entity>> records(StoredAccessKey administratorKey, Instant now) {
    Map<String, Optional<Entity>> records =
        suspensionRecords(
            Restore.timeAfter(JournalRevision.journalEpoch(journalStartRecords), now),
            Optional.empty());
    Account administrator =
        records
            .getOrDefault(ADMINISTRATOR_KEY, Optional.empty())
            .map(Account.class::cast)
            .orElse(
                new Account(
                    Account.FIRST_ADMINISTRATOR, AccountRole.ADMINISTRATOR, List.of(), now));
    List<StoredAccessKey> keys = new ArrayList<>(administrator.accessKeys());
    keys.add(administratorKey);
    records.put(ADMINISTRATOR_KEY, Optional.of(administrator.withAccessKeys(keys)));
    return records;
  }

  /**
   * Returns the records that mark the restore and suspend all rights. Unlike {@link #records}, it
   * adds no administrator key, so that no access key works.
   *
   * @param loss describes the detected loss of journal records; empty if a backup was restored
   */
  Map<String, Optional<Entity>> suspensionRecords(Instant now, Optional<String> loss) {
    Map<String, Optional<Entity>> records = new LinkedHashMap<>();
    Consumer<Entity> put = entity -> records.put(entity.key(), Optional.of(entity));
    put.accept(new Restore(now, List.of(), false, highestVersion, loss));

    for (Entity entity : affected.values()) {
      switch (entity) {
        case Account account -> suspend(account, now, put);
        case Share share -> {
          put.accept(new SuspendedRight.SuspendedShare(share, Optional.of(now)));
          records.put(share.key(), Optional.empty());
        }
        case Region region -> put.accept(new SuspendedRight.SuspendedRegion(region.region()));
        case Webhook webhook ->
            put.accept(new SuspendedRight.SuspendedWebhook(webhook.webhookId()));
        case JoinTokens tokens -> put.accept(tokens.voided());
        case Operation operation ->
            put.accept(
                operation.failed("the cluster was restored from a backup; check the result", now));
        case RosStack stack ->
            // The restore can make a copy fail, and a rollback would then delete the finished ones.
            put.accept(stack.withRollback(stack.rollback().filter(RosStack.Rollback.DONE::equals)));
        default -> records.put(entity.key(), Optional.empty());
      }
    }
    return records;
  }

  private static void suspend(Account account, Instant now, Consumer<Entity> put) {
    List<StoredAccessKey> keys = new ArrayList<>();
    for (StoredAccessKey key : account.accessKeys()) {
      if (key.enabled()) {
        put.accept(new SuspendedRight.AccessKey(account.accountId(), key.id(), Optional.of(now)));
      }
      keys.add(key.withEnabled(false));
    }

    put.accept(account.withAccessKeys(keys));
  }
}
