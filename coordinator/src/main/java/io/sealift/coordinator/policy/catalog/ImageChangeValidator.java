package io.sealift.coordinator.policy.catalog;

import io.sealift.coordinator.command.CatalogCommand.ImageChange;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.VersionNumbering;
import io.sealift.coordinator.policy.retention.DeletionValidator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Status;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Share.Subject;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Validates requests to change an image's attributes or to share it. */
public final class ImageChangeValidator {
  /**
   * The maximum number of accounts that one request can add to or remove from an image's shares.
   */
  public static final int MAX_ACCOUNTS_PER_CALL = 10;

  private static final List<String> NVME_SUPPORT_VALUES = List.of("supported", "unsupported");

  private ImageChangeValidator() {}

  /**
   * Checks a change of an image's attributes, and returns the changed records.
   *
   * @throws RefusedException for a malformed field, or with {@code NO_SUCH_IMAGE}, {@code
   *     IMAGE_BEING_COPIED}, {@code NAME_TAKEN}, {@code IMAGE_SHARED}, {@code IMAGE_NOT_AVAILABLE},
   *     {@code NOT_DEPRECATED}, {@code IMDS_GOES_BACK} or {@code CONFLICT}
   */
  public static CatalogChange modify(ClusterState state, AccountId account, ImageChange change) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    requireWellFormed(change);
    Image image = lookup.requireImage(Optional.of(change.region()), change.imageId());
    if (image.isBeingCreated()) {
      throw new RefusedException(
          RefusalReason.IMAGE_BEING_COPIED, "imageId", image.imageId(), image.jobId());
    }
    ExtendedImageAttributes extendedAttributes = ExtendedImageAttributes.of(state, image.imageId());
    if (extendedAttributes.traits().imdsSupport().equals(Optional.of("v2"))
        && change.imdsSupport().equals(Optional.of("v1"))) {
      throw new RefusedException(RefusalReason.IMDS_GOES_BACK, "imdsSupport");
    }
    change
        .name()
        .ifPresent(name ->
            lookup.requireFreeName("name", image.region(), name, Optional.of(image.imageId())));
    Image.Attributes oldAttributes = image.attributes();
    Image.Attributes attributes =
        oldAttributes
            .withName(change.name().orElse(oldAttributes.name()))
            .withDescription(change.description().or(oldAttributes::description));
    Traits oldTraits = extendedAttributes.traits();
    Traits traits =
        oldTraits
            .with()
            .family(change.family().or(oldTraits::family))
            .bootMode(change.bootMode().or(oldTraits::bootMode))
            .licenseType(change.licenseType().or(oldTraits::licenseType))
            .nvmeSupport(change.nvmeSupport().or(oldTraits::nvmeSupport))
            .imdsSupport(change.imdsSupport().or(oldTraits::imdsSupport))
            .build();
    return CatalogChange.of(
        image.imageId().value(),
        image.withAttributes(attributes).withVersion(versionAfter(state, image, change)),
        extendedAttributes
            .withStatus(statusAfter(state, image, extendedAttributes, change))
            .withTraits(traits));
  }

  /**
   * Returns the image's version after a change through the ECS API. The image becomes a version of
   * another name if its {@code ImageFamily} changes, or if its {@code ImageName} changes and it has
   * no separate family.
   */
  private static VersionId versionAfter(ClusterState state, Image image, ImageChange change) {
    String currentName = image.version().nameId().name();
    boolean followsName =
        image.attributes().name().isEmpty()
            ? ExtendedImageAttributes.of(state, image.imageId()).traits().family().isEmpty()
            : currentName.equals(image.attributes().name());
    Optional<String> newName =
        change
            .family()
            .or(() -> followsName ? change.name() : Optional.empty())
            .filter(name -> !name.equals(currentName));
    if (newName.isEmpty()) {
      return image.version();
    }
    DeletionValidator.requireNotRetained(state, image);
    // Refuse to rename an image if its name or version is shared: the shares would no longer cover
    // the image, but tickets issued under them would still work.
    if (state.shares().covering(image.version()).findAny().isPresent()) {
      throw new RefusedException(RefusalReason.IMAGE_SHARED, "name", image.imageId());
    }
    return VersionNumbering.forRename(
        state, new ImageNameId(image.account(), newName.get()), image);
  }

  private static void requireWellFormed(ImageChange change) {
    change.name().ifPresent(name -> RequestFieldValidator.name("name", name));
    RequestFieldValidator.description("description", change.description());
    change
        .family()
        .ifPresent(
            name -> RequestFieldValidator.name(RefusalReason.MALFORMED_FAMILY, "family", name));
    RequestFieldValidator.requireOneOf(
        RefusalReason.MALFORMED_BOOT_MODE,
        "bootMode",
        change.bootMode(),
        List.of("BIOS", "UEFI", "UEFI-Preferred"));
    RequestFieldValidator.requireOneOf(
        RefusalReason.MALFORMED_LICENSE_TYPE, "licenseType", change.licenseType(), List.of("BYOL"));
    RequestFieldValidator.requireOneOf(
        RefusalReason.MALFORMED_NVME_SUPPORT,
        "nvmeSupport",
        change.nvmeSupport(),
        NVME_SUPPORT_VALUES);
    RequestFieldValidator.requireOneOf(
        RefusalReason.MALFORMED_IMDS_SUPPORT,
        "imdsSupport",
        change.imdsSupport(),
        List.of("v1", "v2"));
    RequestFieldValidator.requireOneOf(
        RefusalReason.MALFORMED_STATUS,
        "status",
        change.status(),
        List.of("Deprecated", "Available"));
  }

  private static Status statusAfter(
      ClusterState state, Image image, ExtendedImageAttributes attributes, ImageChange change) {
    if (change.status().isEmpty()) {
      return attributes.status();
    }
    if (change.status().get().equals("Available")) {
      if (attributes.status() != Status.DEPRECATED
          && !Version.of(state, image.version()).has(Version.Status.WITHDRAWN)) {
        throw new RefusedException(RefusalReason.NOT_DEPRECATED, "status", image.imageId());
      }
      return Status.CURRENT;
    }
    requireCurrent(image, attributes);
    if (!state.shares().withSubject(Subject.of(image.imageId())).isEmpty()) {
      throw new RefusedException(RefusalReason.IMAGE_SHARED, "status", image.imageId());
    }
    return Status.DEPRECATED;
  }

  private static void requireCurrent(Image image, ExtendedImageAttributes attributes) {
    if (image.status() != ImageStatus.AVAILABLE || attributes.status() == Status.DEPRECATED) {
      throw new RefusedException(
          RefusalReason.IMAGE_NOT_AVAILABLE,
          "imageId",
          image.imageId(),
          attributes.status() == Status.DEPRECATED ? attributes.status() : image.status());
    }
  }

  /**
   * Checks a request about the shares of a single image, and returns the image. Changes nothing, so
   * that dry runs can use it.
   *
   * @throws RefusedException if the image is unknown or unusable, with {@code
   *     SERVICE_KEY_NOT_SHARED}, {@code OWN_ACCOUNT}, {@code NO_SUCH_ACCOUNT} or {@code
   *     TOO_MANY_SHARES}, or with {@code CONFLICT} if a removed account has a wider share
   */
  public static Image checkShare(
      ClusterState state, CatalogPolicy policy, AccountId owner, ShareImage request) {
    Image image =
        new AccountScopedLookup(state, owner)
            .requireImage(Optional.of(request.region()), request.imageId());
    // Require an available image only when adding shares. Removing shares must always work, or a
    // lost image that is shared could never be deleted.
    if (!request.add().isEmpty()) {
      if (!image.isBeingCreated()) {
        ImageUsabilityValidator.require(state, image);
        requireCurrent(image, ExtendedImageAttributes.of(state, image.imageId()));
      }
      if (image.keyReference().equals(KeyReference.SERVICE)) {
        throw new RefusedException(RefusalReason.SERVICE_KEY_NOT_SHARED, "addAccounts");
      }
    }
    Set<String> readers = new HashSet<>();
    state.shares().of(image).forEach(share -> readers.add(share.account().value()));
    for (String removed : limitToOneCall(request.remove())) {
      requireNoWiderShare(state, image, removed);
      readers.remove(removed);
    }
    for (String added : limitToOneCall(request.add())) {
      readers.add(requireRecipient(state, owner, "addAccounts", added).value());
      requireWithinShareLimit(policy, readers.size());
    }
    return image;
  }

  /** Returns the first ten accounts. Further ones are ignored, as the ECS API specifies. */
  public static List<String> limitToOneCall(List<String> accounts) {
    return accounts.subList(0, Math.min(MAX_ACCOUNTS_PER_CALL, accounts.size()));
  }

  /**
   * Refuses to unshare a single image if the account would still see it through a share of its
   * version or name.
   */
  private static void requireNoWiderShare(ClusterState state, Image image, String account) {
    VersionId version = image.version();
    for (Share share : Share.withSuspended(state, Subject.of(version.nameId()))) {
      Optional<Integer> number = share.subject().number();
      if (share.account().value().equals(account)
          && number.orElse(version.number()) == version.number()) {
        throw RefusedException.conflict(
            "imageId",
            "%1$s has a share of all %2$s of %3$s; unshare %3$s instead"
                .formatted(account, number.isEmpty() ? "versions" : "copies", share.subject()));
      }
    }
  }

  /**
   * Checks the number of accounts that an image is shared with.
   *
   * @throws RefusedException with {@code TOO_MANY_SHARES}
   */
  public static void requireWithinShareLimit(CatalogPolicy policy, int readers) {
    if (readers > policy.maxShares()) {
      throw new RefusedException(RefusalReason.TOO_MANY_SHARES, "addAccounts", policy.maxShares());
    }
  }

  /**
   * Resolves the name of an account that {@code owner} wants to share an image with.
   *
   * @throws RefusedException with {@code NO_SUCH_ACCOUNT}, or with {@code OWN_ACCOUNT} if it is the
   *     owner
   */
  public static AccountId requireRecipient(
      ClusterState state, AccountId owner, String field, String name) {
    if (name.equals(owner.value())) {
      throw new RefusedException(RefusalReason.OWN_ACCOUNT, field);
    }
    return state
        .account(name)
        .map(Account::accountId)
        .orElseThrow(() -> new RefusedException(RefusalReason.NO_SUCH_ACCOUNT, field, name));
  }
}
