package io.sealift.coordinator.policy.account;

import io.sealift.coordinator.policy.imports.ImportVersionMatch;
import io.sealift.coordinator.policy.imports.ImportVersionMatcher;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.RefusedException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Restricts an access key that was created with {@code --allow seed}. The key may only upload
 * existing, finished versions of the names in its scope, into the regions in its scope. Such keys
 * travel to remote sites, so they must not be able to change what hosts boot.
 */
public record SeedKeyRestrictions(ClusterState state, AccountId account, AccessScope scope) {
  private static final String FIELD = "authorization";

  /** Returns the restrictions of a seed key's scope. Empty for any other access key. */
  public static Optional<SeedKeyRestrictions> of(
      ClusterState state, AccountId account, Optional<AccessScope> scope) {
    return scope
        .filter(AccessScope::onlySeeds)
        .map(seedScope -> new SeedKeyRestrictions(state, account, seedScope));
  }

  /**
   * Returns the restrictions of the access key with this id. Empty if it is no seed key.
   *
   * @throws RefusedException with {@code NOT_PERMITTED} if the key was deleted while its request
   *     was in flight, because its scope is then unknown
   */
  public static Optional<SeedKeyRestrictions> ofAccessKey(
      ClusterState state, AccountId account, String accessKeyId) {
    Account.StoredAccessKey key =
        state.account(account).stream()
            .flatMap(owner -> owner.accessKeys().stream())
            .filter(stored -> stored.id().equals(accessKeyId))
            .findFirst()
            .orElseThrow(() -> RefusedException.notPermitted(FIELD, "this access key was deleted"));
    return of(state, account, key.scope());
  }

  /**
   * Matches an import against the existing versions using {@link ImportVersionMatcher}, and allows
   * it only if it seeds one of them.
   *
   * @throws RefusedException with {@code NOT_PERMITTED} if the import would create a version or
   *     sets an option that only the owner may set, or with {@code CONFLICT} if the version has
   *     expired or the region's image is unusable
   */
  public ImportVersionMatch match(ImportRequest request) {
    // Look up the version without the requested number and the detected boot facts. Validating
    // those first could throw, and hide the more helpful errors below.
    ImportVersionMatch contentMatch =
        matchVersions(request.withVersion(Optional.empty()).withFindings(Optional.empty()));
    RegionId region = new RegionId(request.region());
    requireNoOwnerOptions(request);
    if (request.disks().isEmpty()) {
      // A client with a seed key must always describe its disks. File checksums are often public,
      // so a lookup by checksum alone would leak the version's digest.
      return ImportVersionMatch.of(Outcome.DISKS_NEEDED);
    }
    VersionId version =
        contentMatch
            .version()
            .filter(versionId -> maySeed(versionId, region))
            .orElseThrow(() -> noVersion(request));
    if (contentMatch.outcome() == Outcome.COPIES) {
      throw RefusedException.conflict(
          "region",
          "region %s has an image of %s that cannot be used now; ask the owner"
              .formatted(region, version));
    }
    if (contentMatch.outcome() == Outcome.FILLS && isExpired(version, region)) {
      throw RefusedException.conflict(
          "name",
          "the file is %s, which the rule no longer keeps in region %s; bring a newer version"
              .formatted(version, region));
    }
    return matchVersions(request);
  }

  private ImportVersionMatch matchVersions(ImportRequest request) {
    // A seed creates no version, so it may also bring an older one from a URL.
    return new ImportVersionMatcher(
            state,
            account,
            request.withImportedFrom(Optional.empty()),
            image -> isFinished(image.version()))
        .match();
  }

  /**
   * Rejects an import that specifies a signature, encryption key, base or transfer mode. Only the
   * image's owner may choose these, for example in the replication rule or the cluster's settings.
   */
  private static void requireNoOwnerOptions(ImportRequest request) {
    if (request.signature().isPresent()) {
      throw RefusedException.notPermitted(FIELD, "a seed key cannot add a signature");
    }
    if (Stream.of(request.encrypt(), request.keyId(), request.baseId(), request.transfer())
        .anyMatch(Optional::isPresent)) {
      throw RefusedException.notPermitted(
          FIELD, "a seed key cannot choose the encryption key, the base or the transfer mode");
    }
  }

  private static RefusedException noVersion(ImportRequest request) {
    return RefusedException.notPermitted(
        FIELD,
        "the file equals no version of %s that region %s can get, and a seed key cannot create one; compare its digest with the owner's"
            .formatted(request.name(), request.region()));
  }

  private boolean isExpired(VersionId version, RegionId region) {
    ImageVersions versions = new ImageVersions(state, version.nameId());
    return versions
        .rule()
        .filter(rule -> RetainedVersions.of(versions, rule).in(region).expired().contains(version))
        .isPresent();
  }

  /**
   * Checks the existing job when a request token is reused. The job must be a seed import within
   * this access key's scope.
   *
   * @throws RefusedException with {@code NOT_PERMITTED}
   */
  public void requireSeed(CopyJobId job) {
    if (state.job(job).filter(this::canSee).isEmpty()) {
      throw RefusedException.notPermitted("requestToken", "belongs to a job that is no seed");
    }
  }

  /**
   * Whether the seed key may view, resume and cancel the job. This is true for any import of a
   * finished version within the key's scope, even if another access key started it.
   */
  public boolean canSee(CopyJob job) {
    return job.kind() == JobKind.IMPORT
        && job.imageVersion()
            .filter(version -> job.targets().stream().allMatch(region -> maySeed(version, region)))
            .isPresent();
  }

  /**
   * Whether the seed key may look up this image's metadata by id. A seed key can never read an
   * image's disks.
   */
  public boolean canSee(Image image) {
    return maySeed(image.version(), image.region());
  }

  private boolean maySeed(VersionId version, RegionId region) {
    return version.nameId().account().equals(account)
        && scope.covers(account, version.nameId())
        && scope.covers(region)
        && isFinished(version);
  }

  private boolean isFinished(VersionId version) {
    return new ImageVersions(state, version.nameId()).images(version).anyMatch(Image::isFinished);
  }
}
