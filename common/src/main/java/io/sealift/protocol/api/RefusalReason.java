package io.sealift.protocol.api;

import io.sealift.protocol.api.Refusal.Code;
import java.util.Optional;

/**
 * The reasons for refusals, with their texts. Each {@code %s} is replaced by one detail of the
 * refusal.
 */
public enum RefusalReason {
  // Generic reasons, for refusals that need no specific one.
  INVALID(Code.INVALID, "%s"),
  UNAUTHENTICATED(Code.UNAUTHENTICATED, "%s"),
  FORBIDDEN(Code.FORBIDDEN, "%s"),
  NOT_FOUND(Code.NOT_FOUND, "%s"),
  METHOD_NOT_ALLOWED(Code.METHOD_NOT_ALLOWED, "can only be %s"),
  CONFLICT(Code.CONFLICT, "%s"),
  LENGTH_REQUIRED(Code.LENGTH_REQUIRED, "the header must be given, chunks are refused"),
  TOO_LARGE(Code.TOO_LARGE, "%s"),
  UNSUPPORTED_MEDIA_TYPE(Code.UNSUPPORTED_MEDIA_TYPE, "%s"),
  TOO_MANY_REQUESTS(Code.TOO_MANY_REQUESTS, "%s"),
  NO_SPACE(Code.NO_SPACE, "%s"),
  UNAVAILABLE(Code.UNAVAILABLE, "%s"),
  INTERNAL(Code.INTERNAL, "%s"),

  MALFORMED_SIGNATURE(Code.UNAUTHENTICATED, "%s"),
  // Unknown and disabled keys get the same text as a wrong secret, so that unauthenticated callers
  // cannot learn which access keys exist.
  UNKNOWN_ACCESS_KEY(Code.UNAUTHENTICATED, RefusalReason.WRONG_KEY),
  DISABLED_ACCESS_KEY(Code.UNAUTHENTICATED, RefusalReason.WRONG_KEY),
  WRONG_KEY_OR_HOST(
      Code.UNAUTHENTICATED,
      RefusalReason.WRONG_KEY + "; or a proxy has changed the host, which arrived as \"%s\""),
  SUSPENDED_ACCESS_KEY(
      Code.SUSPENDED,
      "the cluster was restored, or has lost its newest decisions; this access key waits for its"
          + " confirmation"),
  EXPIRED_ACCESS_KEY(
      Code.UNAUTHENTICATED, "the access key expired on %s; ask an administrator for a new one"),
  WRONG_SIGNATURE(Code.UNAUTHENTICATED, RefusalReason.WRONG_KEY),
  OUT_OF_TIME(
      Code.UNAUTHENTICATED,
      "more than 15 minutes from this server's clock, which shows %s; correct the wrong clock"),
  NONCE_USED(Code.UNAUTHENTICATED, "used before"),
  NOT_PERMITTED(Code.FORBIDDEN, "%s"),
  READ_ONLY_ACCOUNT(Code.FORBIDDEN, "the account is read-only; ask an administrator"),
  OUT_OF_SCOPE(Code.FORBIDDEN, "this access key may only %s; use another key"),
  NOT_ADMINISTRATOR(Code.FORBIDDEN, "only an administrator may do this"),

  REVISION_CHANGED(Code.CHANGED, "somebody has changed %s in the meantime; read it again"),
  CONSEQUENCES_CHANGED(
      Code.CHANGED, "the consequences are no longer those that were shown; review them again"),
  MALFORMED_TOKEN(Code.INVALID, "%s"),
  TOKEN_REUSED(Code.TOKEN_REUSED, "was used with other parameters for job %s"),

  UNKNOWN_REGION(Code.NOT_FOUND, "unknown region \"%s\"; there are: %s"),
  UNKNOWN_TARGET_REGION(Code.NOT_FOUND, "unknown region \"%s\"; there are: %s"),

  MALFORMED_NAME(Code.INVALID, "%s"),
  MALFORMED_DESCRIPTION(Code.INVALID, "%s"),
  MALFORMED_RETENTION(Code.INVALID, "must be 1 to 65536, not %s"),
  MALFORMED_TAG_KEY(Code.INVALID, "%s"),
  MALFORMED_TAG_VALUE(Code.INVALID, "%s"),
  TOO_MANY_TAGS(Code.INVALID, "at most 20 tags, not %s"),

  NO_SUCH_GROUP(Code.NOT_FOUND, "there is no resource group %s"),
  SAME_GROUP(Code.CONFLICT, "is in resource group %s already"),
  NO_SUCH_RESOURCE(Code.NOT_FOUND, "there is no %s"),

  NO_SUCH_IMAGE(Code.NOT_FOUND, "there is no image %s"),
  NOT_IN_REGION(Code.NOT_FOUND, "%s"),
  IMAGE_BEING_COPIED(
      Code.CONFLICT, "image %s is still being copied; wait for job %s, or cancel it"),
  IMAGE_BEING_IMPORTED(
      Code.CONFLICT, "image %s is still being imported; wait for job %s, or cancel it"),
  IMAGE_NOT_AVAILABLE(Code.CONFLICT, "image %s is not available but %s"),
  IMAGE_SHARED(Code.CONFLICT, "image %s is shared with other accounts; stop sharing it first"),
  AGENT_RUNS(
      Code.CONFLICT,
      "%s has a running agent; check the name, or stop its agents first. An agent that has just"
          + " died counts for up to 3 minutes"),
  IMAGE_HELD(Code.CONFLICT, "linked disks hold image %s: %s; use 'disk detach' on them first"),
  IMAGE_TOO_LARGE(Code.FORBIDDEN, "the image has %s bytes, the limit is %s"),
  TOO_MANY_IMAGES(Code.FORBIDDEN, "the account has %s images in %s, which is its limit"),
  QUOTA_EXCEEDED(
      Code.QUOTA_EXCEEDED, "%s; delete images there, or ask an administrator to raise the quota"),
  NAME_TAKEN(Code.CONFLICT, "the account has an image \"%s\" in %s already"),

  IMPORT_RUNNING(
      Code.CONFLICT, "job %s is importing the same disks as %s; ask again when it has ended"),
  SIGNATURE_MISMATCH(Code.CONFLICT, "is not a signature of this text: %s"),
  COPY_RUNNING(
      Code.CONFLICT, "job %s is copying the image to %s already; wait until it ends, or cancel it"),
  VERSION_HAS_OTHER_KEY(
      Code.CONFLICT,
      "region %s has %s under key %s; a copy under another key needs another name: give one with"
          + " --name"),
  NOT_AT_HUB(
      Code.CONFLICT, "%s fetches from its hub %s, which has no usable copy; add %s to the targets"),
  NOT_A_COPY(Code.CONFLICT, "image %s is not a copy"),
  COPY_COMPLETED(Code.CONFLICT, "the copy has completed"),
  COPY_FAILED(Code.CONFLICT, "the copy has failed"),
  SAME_REGION(Code.INVALID, "a copy within region %s needs a key other than the default one"),
  SNAPSHOT_IN_SAME_REGION(
      Code.INVALID, "is the source's region; a snapshot can only be copied to other regions"),
  SHARED_IMAGE_LEAVES_REGION(Code.FORBIDDEN, "a shared image can only be copied within its region"),
  SOURCE_HAS_OWN_KEY(
      Code.INVALID,
      "the source has its own key, so the copy needs a key other than the default one"),

  NO_SUCH_SNAPSHOT(Code.NOT_FOUND, "there is no snapshot %s"),
  SNAPSHOT_NOT_AVAILABLE(Code.CONFLICT, "snapshot %s is not available but %s"),
  SNAPSHOT_USED(Code.CONFLICT, "image %s uses it"),
  SNAPSHOT_BEING_COPIED(Code.CONFLICT, "job %s is copying from it"),
  TOO_MANY_SNAPSHOTS(Code.FORBIDDEN, "the disk has %s snapshots, which is the limit"),
  NO_SUCH_DISK(Code.NOT_FOUND, "there is no disk %s"),
  DISK_NOT_AVAILABLE(Code.CONFLICT, "disk %s is not available"),
  SNAPSHOT_BEING_CREATED(Code.CONFLICT, "another snapshot of disk %s is being created"),
  WRONG_DISKS(Code.INVALID, "must be 1 to 17, each of them once, not %s"),
  DIFFERENT_KEYS(Code.CONFLICT, "the snapshots of an image must be encrypted with the same key"),

  KEY_WITHOUT_ENCRYPT(Code.INVALID, "needs encrypt to be true"),
  ENCRYPTION_REQUIRED(Code.INVALID, "region %s needs a key other than the default one"),
  NO_SUCH_KEY(Code.NOT_FOUND, "%s"),
  KEY_NOT_ENABLED(Code.CONFLICT, "key %s is %s"),
  SOURCE_KEY_NOT_ENABLED(Code.CONFLICT, "%s is not available but %s"),
  KEY_DISABLED(Code.CONFLICT, "the key is disabled"),
  KEY_PENDING_DELETION(Code.CONFLICT, "the key is scheduled for deletion"),
  KEY_PROTECTED(
      Code.CONFLICT, "key %s is protected against deletion; turn the protection off first"),
  MALFORMED_CIPHERTEXT(Code.INVALID, "no key of the account can decrypt it"),
  MALFORMED_ALIAS(Code.INVALID, "must be alias/ and letters, digits, '_', '-' or '/'"),
  NO_SUCH_ALIAS(Code.NOT_FOUND, "there is no %s"),
  ALIAS_EXISTS(Code.CONFLICT, "%s already exists"),

  MALFORMED_FAMILY(Code.INVALID, "%s"),
  MALFORMED_PLATFORM(Code.INVALID, "must start with a letter or digit, and have at most 128"),
  MALFORMED_VERSION(Code.INVALID, "must start with a letter or digit, and have at most 128"),
  MALFORMED_BOOT_MODE(Code.INVALID, "must be one of %s"),
  MALFORMED_LICENSE_TYPE(Code.INVALID, "must be one of %s"),
  MALFORMED_NVME_SUPPORT(Code.INVALID, "must be one of %s"),
  MALFORMED_IMDS_SUPPORT(Code.INVALID, "must be one of %s"),
  MALFORMED_STATUS(Code.INVALID, "must be one of %s"),
  IMDS_GOES_BACK(Code.FORBIDDEN, "cannot go back from v2 to v1"),
  NOT_DEPRECATED(Code.CONFLICT, "image %s is not deprecated"),

  NO_SUCH_ACCOUNT(Code.NOT_FOUND, "there is no account %s"),
  OWN_ACCOUNT(Code.INVALID, "an image cannot be shared with its own account"),
  SERVICE_KEY_NOT_SHARED(
      Code.FORBIDDEN,
      "an image that is encrypted with the service key cannot be shared; copy it with your own key"
          + " first"),
  TOO_MANY_SHARES(Code.FORBIDDEN, "an image can be shared with at most %s accounts"),

  INVALID_STACK(Code.INVALID, "%s"),
  STACK_EXISTS(Code.CONFLICT, "the stack %s already exists"),
  NO_SUCH_STACK(Code.NOT_FOUND, "there is no stack %s"),
  STACK_NOT_COMPLETE(Code.CONFLICT, "not all copies of stack %s are complete"),
  STACK_FIXED(Code.INVALID, "copies cannot be changed; create another stack");

  private static final String WRONG_KEY =
      "the access key is unknown or disabled, or its secret is wrong";

  private final Code code;
  private final String text;

  RefusalReason(Code code, String text) {
    this.code = code;
    this.text = text;
  }

  public Code code() {
    return code;
  }

  /**
   * Returns the reason's name, if REST responses may show it. The remaining names are hidden,
   * because they could reveal more than the error message does, such as which access keys exist.
   */
  public Optional<String> publishedName() {
    return switch (this) {
      case NO_SUCH_IMAGE,
          AGENT_RUNS,
          NOT_IN_REGION,
          COPY_RUNNING,
          IMPORT_RUNNING,
          SIGNATURE_MISMATCH,
          NONCE_USED,
          OUT_OF_TIME,
          NOT_AT_HUB,
          REVISION_CHANGED,
          CONSEQUENCES_CHANGED,
          VERSION_HAS_OTHER_KEY ->
          Optional.of(name());
      default -> Optional.empty();
    };
  }

  String text() {
    return text;
  }

  /**
   * Whether the caller is not authenticated, or lacks a right. An exceeded limit does not count as
   * a denial.
   */
  public boolean isDenial() {
    return switch (this) {
      case NOT_PERMITTED, READ_ONLY_ACCOUNT, OUT_OF_SCOPE, NOT_ADMINISTRATOR -> true;
      default -> code == Code.UNAUTHENTICATED || code == Code.SUSPENDED;
    };
  }
}
