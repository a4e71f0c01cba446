package io.sealift.protocol.message;

import java.util.Locale;
import java.util.Optional;

/** How the blocks of a copy reach the target region. All modes produce the same copy. */
public enum TransferMode {
  /**
   * Sends a patch if the copy belongs to a replication rule, if it is rate-limited, or if the link
   * is slow enough for a patch to save time.
   */
  AUTO,
  /** Sends the changed blocks whole, never as a patch. */
  PLAIN,
  /** Always sends a patch, if the region has an older version. */
  COMPACT,
  /** Sends all blocks whole, even if the region has an older version. */
  FULL;

  /**
   * Returns an error message if the cluster's setting {@code copy.transfer} forbids this mode.
   * Compression and the reuse of older versions leak information about the content, so a user may
   * not choose a mode that leaks more than the configured one.
   */
  public Optional<String> refusalUnder(TransferMode setting) {
    return this == FULL || this == setting || setting == AUTO || setting == COMPACT
        ? Optional.empty()
        : Optional.of(
            "the setting copy.transfer allows only %s here"
                .formatted(setting == FULL ? "full" : "plain or full"));
  }

  /**
   * Whether blocks may be compressed, which lets their lengths reveal something about the content.
   * For an import, this also applies to the stored blocks.
   */
  public boolean allowsCompression() {
    return this == AUTO || this == COMPACT;
  }

  /**
   * Returns the mode's lower-case name, such as {@code compact}, as used in options and settings.
   */
  public String lowerCaseName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
