package io.sealift.coordinator.backup;

import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Webhook;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.digest.Hashes;
import io.sealift.operations.backup.BackupContents;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.PublicRecoveryKey;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which changes of the cluster state trigger a new backup of the head office. Only changes
 * to access rights, replication rules and versions count, because a restore cannot recover them
 * from the stores. A site cannot change them at will, so it cannot force other sites to download
 * backups.
 */
public final class BackupTriggers {
  /** The length of each half of a {@linkplain #stateHash state hash}, in hexadecimal digits. */
  private static final int HALF_HASH_DIGITS = 16;

  private BackupTriggers() {}

  /**
   * Returns the entities that trigger a backup when they change. Only collects references, because
   * it runs under the lock of the cluster's state.
   */
  public static List<Entity> triggerEntities(ClusterState state) {
    return Stream.<Collection<? extends Entity>>of(
            state.all(Account.class, Account.KIND),
            state.all(Share.class, Share.KIND),
            state.all(Quota.class, Quota.KIND),
            state.all(ImageNameRecord.class, ImageNameRecord.KIND),
            state.all(Version.class, Version.KIND),
            state.all(Region.class, Region.KIND),
            state.all(RegionSettings.class, RegionSettings.KIND),
            state.all(KeyAlias.class, KeyAlias.KIND),
            state.all(Webhook.class, Webhook.KIND),
            state.all(FinishedRestore.class, FinishedRestore.KEY))
        .<Entity>flatMap(Collection::stream)
        .toList();
  }

  /**
   * Hashes all state that triggers a new backup when it changes. The hash may appear in the
   * backup's unencrypted header, because the secrets in {@code parts} make it unguessable.
   *
   * <p>The first half of the hash leaves out the routine changes of releases. Sites report the hash
   * of their backup, so it shows whether a site lacks more than releases, even after a restart.
   *
   * @param requestId changes each time that an administrator asks for a backup
   */
  public static String stateHash(
      List<Entity> entities,
      Map<String, BackupContents> parts,
      List<RegionBackupStatus> regions,
      PublicRecoveryKey key,
      byte[] requestId)
      throws IOException {
    ObjectWriter jsonWriter =
        StrictJson.mapper().writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    MessageDigest digest = Hashes.newSha256();
    digest.update(jsonWriter.writeValueAsBytes(parts));
    digest.update(requestId);
    for (Entity entity : entities) {
      for (Object part : urgentParts(entity)) {
        digest.update(jsonWriter.writeValueAsBytes(part));
      }
    }
    for (RegionBackupStatus region : regions) {
      // Trigger a backup when a region's key ring backup switches to the new recovery key, because
      // the old recovery key may be lost.
      digest.update(
          jsonWriter.writeValueAsBytes(
              region.latestBackup().map(last -> last.backup().isFor(key))));
      // Trigger a backup at each change of a key ring on the head office's machine, because only
      // the head office's backup carries that ring to other machines.
      digest.update(
          jsonWriter.writeValueAsBytes(
              region
                  .latestBackup()
                  .map(last -> last.backup().label())
                  .map(label -> region.isLocal() ? label.state() : label.series())));
    }
    byte[] urgentHash = digest.digest();
    digest.update(urgentHash);
    for (Entity entity : entities) {
      digest.update(jsonWriter.writeValueAsBytes(withoutProgress(entity)));
    }
    return Hashes.shortSha256Hex(urgentHash).substring(0, HALF_HASH_DIGITS)
        + Hashes.shortSha256Hex(digest.digest()).substring(HALF_HASH_DIGITS);
  }

  /** Whether two {@linkplain #stateHash state hashes} differ in more than routine releases. */
  static boolean differUrgently(String state, String other) {
    return !state.regionMatches(0, other, 0, HALF_HASH_DIGITS);
  }

  /**
   * Returns the parts of the entity that every site must get at once. That is everything except
   * imports, releases and deletions of versions, which a restore finds again in the stores.
   */
  private static List<Object> urgentParts(Entity entity) {
    if (entity instanceof Version version) {
      return version.pinned() ? List.of(version.id()) : List.of();
    }
    if (entity instanceof ImageNameRecord name) {
      return name.rule().isEmpty() && name.withdrawn().isEmpty()
          ? List.of()
          : List.of(name.id(), name.rule(), name.withdrawn());
    }
    return List.of(withoutProgress(entity));
  }

  /**
   * Returns the entity without its progress-tracking fields, so that changes to those fields do not
   * trigger a backup.
   */
  private static Object withoutProgress(Entity entity) {
    if (entity instanceof Version version) {
      return version
          .withStatus(
              version.has(Version.Status.CANDIDATE) ? Version.Status.WAITING : version.status())
          .withCopies(List.of())
          .withExpiredAt(Map.of())
          .withCreatedAt(Optional.empty());
    }
    return entity instanceof Webhook webhook ? webhook.webhookId() : entity;
  }
}
