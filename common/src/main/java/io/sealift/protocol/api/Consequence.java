package io.sealift.protocol.api;

import java.util.Optional;

/**
 * One effect of a changing request on what hosts boot, on the copies that exist, or on a right.
 *
 * @param subject the version, name, key, access key, account or region that is affected
 * @param text one sentence in the present tense, so that it suits a dry run and a result
 * @param remedy the command that a user may want next
 */
public record Consequence(Kind kind, String subject, String text, Optional<Remedy> remedy) {
  /** The kinds of consequences, in the order in which they are listed. */
  public enum Kind {
    /** The bare name means another version or none, at once or when a new version is complete. */
    LATEST_CHANGES,
    /** The pilots of a rule use another version. */
    PILOT_VERSION_CHANGES,
    /** The hosts of a region that lacks the latest version use another one. */
    REGION_VERSION_CHANGES,
    /** A version loses its last usable copy. */
    LAST_COPY_GOES,
    /** A region loses its copy of a pinned version, or of the one that its hosts use. */
    COPY_GOES,
    /** A VM's linked disk loses its image. */
    VM_DISK_STOPS,
    /** A key will be deleted, and with it the data that needs it. */
    KEY_GOES,
    KEY_UNUSABLE,
    KEY_USABLE,
    /** An access key, a share or a region works, for the first time or again. */
    RIGHT_GRANTED,
    RIGHT_ENDS,
    /** The request would have released a version in passing, so the version waits for a user. */
    RELEASE_HELD,
    /** A withdrawal or a rollback takes further versions along. */
    VERSION_SET_ASIDE,
    /** A rule deletes a version after its grace period. */
    VERSION_EXPIRES,
    RULE_ENDS,
    /** A rule copies a new version to further regions. */
    COPIES_START,
    /** The list is too long, and this entry counts the rest. */
    OMITTED
  }

  public static Consequence of(Kind kind, Object subject, String text) {
    return new Consequence(kind, subject.toString(), text, Optional.empty());
  }

  public Consequence remedy(String purpose, String command, Object... arguments) {
    return new Consequence(
        kind, subject, text, Optional.of(Remedy.of(purpose, command, arguments)));
  }
}
