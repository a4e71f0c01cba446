package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Importer;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.AccessKeyIndex;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The journal records that name one access key: imported versions, running jobs, host reports,
 * reports of wrong bytes, and holds. This class decides what becomes of them when the key is
 * rotated, revoked or expires. See docs/dev/access.md#records-of-an-access-key.
 *
 * <p>Running jobs fail through {@code TargetPermissionChecker}. Holds outlive their key, because
 * deleting the image behind a genuine hold would destroy a VM's disk.
 */
public record AccessKeyRecords(ClusterState state, AccountId account, String accessKeyId) {
  /** Returns the versions that the key has imported, by name and number. */
  public Stream<Version> versions() {
    return state.all(Version.class, Version.KIND + account + "/").stream()
        .filter(version ->
            version.importer().map(Importer::accessKeyId).equals(Optional.of(accessKeyId)))
        .sorted(Comparator.comparing(Version::id));
  }

  /** Returns the last reports of the hosts that use the key. */
  public Stream<FollowingHost> hosts() {
    return FollowingHost.of(state, account).stream()
        .filter(host -> host.usesAccessKey(accessKeyId));
  }

  /** Returns the key's reports that a snapshot did not match its digest. */
  public Stream<DigestMismatch> mismatchReports() {
    DigestMismatch.Reporter reporter = DigestMismatch.Reporter.ofKey(account, accessKeyId);
    return state.all(DigestMismatch.class, DigestMismatch.KIND).stream()
        .filter(report -> report.reporter().equals(reporter));
  }

  /** Returns the holds that the key has added or inherited. */
  public Stream<Hold> holds() {
    return state
        .counts()
        .heldImages(account)
        .flatMap(image -> Hold.on(state, image).stream())
        .filter(hold -> hold.accessKeys().contains(accessKeyId));
  }

  /** Returns the key's running and finished jobs, except for archived ones. */
  public Stream<CopyJob> jobs() {
    return state.all(CopyJob.class, CopyJob.KIND).stream()
        .filter(job -> job.accessKeyId().equals(Optional.of(accessKeyId)));
  }

  /** Returns the records that change with the access key. */
  CatalogChange changesFor(ChangeAccessKey request) {
    return switch (request.change()) {
      case ENABLE -> hasExpired() ? expire() : reinstate();
      case DISABLE -> request.successor().map(this::transferTo).orElseGet(this::revoke);
      // A key that was rotated before its deletion has passed its records on.
      case DELETE ->
          state.accessKeys().find(accessKeyId).filter(state.accessKeys()::isInUse).isPresent()
              ? revoke()
              : CatalogChange.of(accessKeyId);
    };
  }

  /** Returns the changes for a key that was disabled without a successor, and so may be stolen. */
  public CatalogChange revoke() {
    return expire().and(new CatalogChange(accessKeyId, List.of(), entityKeys(hosts())));
  }

  /**
   * Returns the changes for a key that has expired. Its host reports stay, so that the owner learns
   * of hosts that have stopped working, but {@link AccessKeyIndex#isValid(FollowingHost)} excludes
   * them from decisions.
   */
  public CatalogChange expire() {
    return new CatalogChange(
        accessKeyId,
        changedVersions(AccessKeyRecords::markUntrusted),
        entityKeys(mismatchReports()));
  }

  /** Returns the changes for a key that works again. Its hosts repeat their reports themselves. */
  public CatalogChange reinstate() {
    return new CatalogChange(
        accessKeyId, changedVersions(version -> version.withTrust(true)), List.of());
  }

  private boolean hasExpired() {
    return state
        .accessKeys()
        .find(accessKeyId)
        .filter(Account.StoredAccessKey::expired)
        .isPresent();
  }

  private CatalogChange transferTo(String successor) {
    if (successor.equals(accessKeyId)
        || !state.accessKeys().ownerOf(successor).equals(Optional.of(account))) {
      throw RefusedException.invalid("successor", "must be another access key of the account");
    }
    DigestMismatch.Reporter reporter = DigestMismatch.Reporter.ofKey(account, successor);
    List<Entity> inherited = new ArrayList<>();
    inherited.addAll(
        changedVersions(version ->
            version.withImporter(Optional.of(new Importer(successor, version.isTrusted())))));
    holds().forEach(hold -> inherited.add(hold.withSuccessor(successor)));
    hosts().forEach(host -> inherited.add(host.withAccessKeyId(Optional.of(successor))));
    mismatchReports()
        .forEach(report ->
            inherited.add(new DigestMismatch(report.snapshotId(), reporter, report.since())));
    // A successor with another scope might not be allowed to run these jobs, so they fail.
    if (scopeOf(successor).equals(scopeOf(accessKeyId))) {
      state
          .accessKeys()
          .runningJobsOf(accessKeyId)
          .forEach(job -> inherited.add(job.withAccessKeyId(Optional.of(successor))));
    }
    return new CatalogChange(accessKeyId, inherited, entityKeys(mismatchReports()));
  }

  private Optional<AccessScope> scopeOf(String id) {
    return state.accessKeys().find(id).flatMap(Account.StoredAccessKey::scope);
  }

  private static List<String> entityKeys(Stream<? extends Entity> records) {
    return records.map(Entity::key).toList();
  }

  private List<Entity> changedVersions(UnaryOperator<Version> change) {
    return versions()
        .<Entity>flatMap(
            version -> Stream.of(change.apply(version)).filter(Predicate.not(version::equals)))
        .toList();
  }

  /**
   * Marks a version as untrusted, and drops the checksum of its imported file. An import skips a
   * file if a version already has its checksum, so a thief could have recorded a real file's
   * checksum to pass off other content as that file.
   */
  private static Version markUntrusted(Version version) {
    return version
        .withTrust(false)
        .withImportedFrom(
            version
                .importedFrom()
                .map(file -> new ImportedFrom(file.address(), Optional.empty(), file.readAs())));
  }
}
