package io.sealift.protocol.api;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The steps that remain after a backup was restored. Once all are done, only the regions'
 * comparisons are still listed, until they are archived.
 *
 * @param restoredAt absent if no restore is unfinished
 * @param loss how the head office has noticed that it has lost decisions; absent after the restore
 *     of a backup
 * @param confirmed false while replication rules neither release nor delete versions. Rights can
 *     stay suspended after the confirmation
 * @param accessKeys the suspended access keys
 * @param shares the suspended shares
 * @param suspendedRegions added regions that may have been removed after the backup; {@code
 *     region:NAME} names one
 * @param keyChanges the changes of keys that were unfinished in the backup, and may never be made
 * @param recovered the revocations that the head office had lost, and that sites have proved
 * @param doubtful the suspended rights and the replication rules ({@code OWNER/NAME}) that may have
 *     lost a revocation, because a site has not reported yet or has not kept its revocations. Such
 *     a right stays suspended until a confirmation names it
 * @param returned the versions that the sites' stores have, and that the journal had lost or had
 *     deleted; empty after the confirmation
 * @param keyDeletions the encryption keys whose deletion is scheduled. Each stays for at least
 *     seven days after the confirmation
 * @param webhooks the suspended webhooks
 */
@RecordBuilder
public record RestoreJson(
    Optional<Instant> restoredAt,
    Optional<String> loss,
    boolean confirmed,
    List<RegionComparison> regions,
    List<SuspendedAccessKey> accessKeys,
    List<SuspendedShare> shares,
    List<RegionId> suspendedRegions,
    List<HeldRule> rules,
    List<OperationJson> keyChanges,
    List<RecoveredRevocation> recovered,
    List<String> doubtful,
    List<ReturnedVersions> returned,
    List<ScheduledKeyDeletion> keyDeletions,
    List<SuspendedWebhook> webhooks) {

  /**
   * A webhook that may have been removed after the backup, and gets no messages.
   *
   * @param origin the URL's scheme, host and port
   */
  public record SuspendedWebhook(String webhookId, String origin) {}

  /**
   * The versions of one name that have come back from the sites' stores.
   *
   * @param versions their numbers, the newest first
   * @param unreleased those of them that the confirmation does not release: they are withdrawn, or
   *     wait for a person or a pilot
   */
  public record ReturnedVersions(
      AccountId owner, String name, List<Integer> versions, List<Integer> unreleased) {}

  /** An encryption key that will be deleted, unless its owner cancels that (again). */
  public record ScheduledKeyDeletion(KeyId keyId, RegionId region) {}

  /**
   * An access key, share or version that was revoked after the backup was made. A site has proved
   * the revocation, so it stays in effect after the restore.
   *
   * @param kind {@code access key}, {@code share} or {@code version}
   */
  public record RecoveredRevocation(String kind, String name, RegionId provedBy) {}

  /**
   * A replication rule whose releases and deletions are paused until an administrator confirms the
   * restore.
   *
   * @param waiting the versions that may be released after the confirmation
   * @param expiring the versions that will be deleted after those releases, once the grace period
   *     has passed
   */
  public record HeldRule(
      AccountId owner,
      String name,
      Optional<Integer> latest,
      List<Integer> waiting,
      Optional<Integer> keep,
      List<Integer> expiring) {}

  /**
   * The comparison of a region's catalogue with its store and key ring after a restore.
   *
   * @param compared whether the comparison has finished; the region's jobs and deletions wait for
   *     that
   * @param operation absent until the region has had an agent
   */
  public record RegionComparison(
      RegionId region, boolean compared, Optional<OperationJson> operation) {}

  /** An access key that was enabled in the restored backup, and is suspended. */
  public record SuspendedAccessKey(
      String accessKeyId,
      AccountId accountId,
      AccountRole role,
      Optional<AccessScopeJson> scope,
      Optional<Instant> expiresAt,
      Optional<String> description) {}

  /**
   * A share from a restored backup, which is suspended.
   *
   * @param share the identifier with which to confirm the share: {@code IMAGE:ACCOUNT}
   * @param name the name of the image, or a version as {@code web:7}
   * @param region absent for a share of a name or a version
   */
  public record SuspendedShare(
      String share,
      Optional<ImageId> imageId,
      String name,
      Optional<RegionId> region,
      AccountId owner,
      AccountId sharedWith) {}
}
