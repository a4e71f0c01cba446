package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.QuotaValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.TransferMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates an import request and builds its {@link ImportPlan}. {@link ImportVersionMatcher}
 * decides whether an import needs an upload at all.
 */
public record ImportRequestValidator(ClusterState state, AccountId account) {
  private static final int MAX_READ_AS_LENGTH = 300;
  private static final Pattern CHECKSUM_PATTERN =
      Pattern.compile("sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128}");
  private static final Pattern ADDRESS_PATTERN =
      Pattern.compile("(?=.{0,1000}$)https?://[!-~&&[^/@?#]]+(/[!-~&&[^?#]]*)?");

  /**
   * Plans an import: a new version, or the region's copy of an existing one.
   *
   * @param seed empty for a new version
   * @throws RefusedException for a malformed field, an unusable key or base, or a seed that cannot
   *     replace the region's image; with {@code WRONG_DISKS}, {@code TOO_MANY_IMAGES} or {@code
   *     QUOTA_EXCEEDED} at a limit
   */
  public ImportPlan plan(CatalogPolicy policy, ImportRequest request, Optional<SeedImport> seed) {
    RegionId region = requireWellFormed(request);
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    Image.Attributes attributes =
        new Image.Attributes(
            request.name(),
            request.description(),
            request.resourceGroup(),
            request.tags().orElse(Map.of()));
    lookup.requireGroup("resourceGroup", request.resourceGroup());
    lookup.requireBelowImageLimit("region", region, policy.maxImages());
    QuotaValidator.requireNotUsedUp(state, account, region);
    TransferMode transfer =
        policy.transfer(
            account,
            region,
            region,
            request
                .transfer()
                .map(RequestFieldValidator::transfer)
                .or(() -> ruleTransfer(policy, new ImageNameId(account, request.name()), region)));
    request.baseId().ifPresent(id -> RequestFieldValidator.requireBaseAllowed("baseId", transfer));
    Optional<Image> original = seed.map(SeedImport::original);
    KeyReference key =
        requestedKey(request, region).orElseGet(() -> implicitKey(lookup, region, request, seed));
    seed.ifPresent(seedImport -> seedImport.requireReplaceable(state, key));
    return ImportPlanBuilder.builder()
        .token(RequestFieldValidator.token(request.requestToken()))
        .region(region)
        .attributes(original.map(Image::attributes).orElse(attributes))
        .traits(
            original
                .map(image -> ExtendedImageAttributes.of(state, image.imageId()).traits())
                .orElseGet(() -> newTraits(request)))
        .keyReference(key)
        .disks(requireValidDisks(request.disks()))
        .transfer(transfer)
        .bases(
            request.baseId().map(id -> lookup.requireDisks("baseId", region, id)).orElse(List.of()))
        .version(
            Optional.of(
                original
                    .map(Image::version)
                    .orElseGet(() ->
                        VersionNumbering.next(state, new ImageNameId(account, request.name())))))
        .label(request.label())
        .importedFrom(request.importedFrom())
        .seed(seed)
        .build();
  }

  /**
   * Refuses a new version with the same build as a withdrawn one. Otherwise, running a CI job again
   * would publish the withdrawn content under a new number.
   */
  public static void requireNotWithdrawn(
      ClusterState state, ImageNameId id, String field, Build build) {
    for (ImageNameRecord.WithdrawnBuild withdrawn : ImageNameRecord.of(state, id).withdrawn()) {
      if (build.matches(withdrawn.build())) {
        VersionId version = id.version(withdrawn.number());
        throw RefusedException.conflict(
                field, "this build equals %s, which is withdrawn".formatted(version))
            .remedy("to allow it again", "image release", version);
      }
    }
  }

  /**
   * Returns the transfer mode of the image name's replication rule, unless the configuration
   * forbids that mode for imports into this region.
   */
  private Optional<TransferMode> ruleTransfer(
      CatalogPolicy policy, ImageNameId nameId, RegionId region) {
    TransferMode setting = policy.transfer(nameId.account(), region, region);
    return new ImageVersions(state, nameId)
        .rule()
        .flatMap(ReplicationRule::transfer)
        .filter(mode -> mode.refusalUnder(setting).isEmpty());
  }

  Traits newTraits(ImportRequest request) {
    ImageVersions versions = new ImageVersions(state, new ImageNameId(account, request.name()));
    return new BootFactsResolver(request)
        .resolve(BootFacts.ofNewest(versions))
        .traits()
        .withContent(NextVersionValidator.knownContent(request))
        .withFindings(request.findings().filter(findings -> findings.layout().isPresent()));
  }

  private static void requireValidBootFacts(ImportRequest request) {
    RequestFieldValidator.requireOneOf(
        RefusalReason.MALFORMED_BOOT_MODE, "bootMode", request.bootMode(), Traits.BOOT_MODES);
    if (request.architecture().filter(name -> !Traits.ARCHITECTURES.contains(name)).isPresent()) {
      throw RefusedException.invalid(
          "architecture", "must be one of " + String.join(", ", Traits.ARCHITECTURES));
    }
    RequestFieldValidator.traits(Traits.NONE.withPlatform(request.platform()));
  }

  /**
   * Validates the request fields that do not depend on the disks, and returns the target region.
   */
  RegionId requireWellFormed(ImportRequest request) {
    RegionId region = RequestFieldValidator.region("region", request.region(), state.regions());
    RequestFieldValidator.name("name", request.name());
    ImageReference.requireNewName("name", request.name());
    request.label().ifPresent(RequestFieldValidator::versionLabel);
    request.importedFrom().ifPresent(ImportRequestValidator::requireValid);
    RequestFieldValidator.description("description", request.description());
    RequestFieldValidator.newTags("tags", request.tags().orElse(Map.of()));
    requireValidBootFacts(request);
    if (request.keyId().isPresent() && !request.encrypt().orElse(false)) {
      throw new RefusedException(RefusalReason.KEY_WITHOUT_ENCRYPT, "keyId");
    }
    if (request.digest().isPresent() && !request.disks().isEmpty()) {
      throw RefusedException.invalid("digest", "is only for a request without disks");
    }
    return region;
  }

  /**
   * Returns the encryption key that the request specifies, if any. Refuses the request if that key
   * cannot be used for encryption.
   */
  Optional<KeyReference> requestedKey(ImportRequest request, RegionId region) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    return request
        .keyId()
        .map(id -> lookup.requireEncryptingKey("keyId", region, id))
        .or(() ->
            request
                .encrypt()
                .map(encrypt -> encrypt ? KeyReference.SERVICE : KeyReference.DEFAULT));
  }

  /**
   * Returns the encryption key for a request that names none. A seed import uses the same key as a
   * copy of the version to this region would.
   */
  private static KeyReference implicitKey(
      AccountScopedLookup lookup,
      RegionId region,
      ImportRequest request,
      Optional<SeedImport> seed) {
    return seed.flatMap(SeedImport::replaced)
        .filter(Image::isBeingCreated)
        .map(Image::keyReference)
        .or(() ->
            lookup.ruleKey("keyId", new ImageNameId(lookup.account(), request.name()), region))
        .or(() -> seed.flatMap(SeedImport::replaced).map(Image::keyReference))
        .orElse(
            seed.filter(seedImport -> seedImport.original().isEncrypted()).isPresent()
                ? KeyReference.SERVICE
                : KeyReference.DEFAULT);
  }

  private static List<ImportRequest.Disk> requireValidDisks(List<ImportRequest.Disk> disks) {
    if (disks.isEmpty() || disks.size() > SnapshotGeometry.MAX_DISKS) {
      throw new RefusedException(RefusalReason.WRONG_DISKS, "disks", disks.size());
    }

    for (int i = 0; i < disks.size(); i++) {
      try {
        var _ = SnapshotGeometry.ofSize(disks.get(i).sizeBytes());
      } catch (IllegalArgumentException e) {
        throw RefusedException.invalid(
            "disks[%d].sizeBytes".formatted(i), String.valueOf(e.getMessage()));
      }
    }
    return disks;
  }

  private static void requireValid(ImportedFrom file) {
    if (file.checksum()
        .filter(checksum -> !CHECKSUM_PATTERN.matcher(checksum).matches())
        .isPresent()) {
      throw RefusedException.invalid(
          "importedFrom.checksum", "must be sha256: or sha512: and the digits in lower case");
    }
    if (file.address().filter(text -> !ADDRESS_PATTERN.matcher(text).matches()).isPresent()) {
      throw RefusedException.invalid(
          "importedFrom.address",
          "must be an HTTP address of up to 1000 characters, without credentials or query");
    }
    if (file.readAs()
        .filter(text -> text.length() > MAX_READ_AS_LENGTH || !TextSanitizer.isPrintable(text))
        .isPresent()) {
      throw RefusedException.invalid(
          "importedFrom.readAs",
          "must have up to %d printable characters".formatted(MAX_READ_AS_LENGTH));
    }
  }
}
