package io.sealift.protocol.message;

import java.util.Locale;
import java.util.Optional;

/** How the blocks of a copy reach the target region. All modes produce the same copy. */
public enum TransferMode {
  /**
   * Uses a patch for the copies of a replication rule, under a rate limit, or if the link is slow
   * enough for a patch to save time.
   */
  AUTO,
  /** Sends the changed blocks whole, never as a patch. */
  PLAIN,
  /** Always as a patch, if the region has an older version. */
  COMPACT,
  /** Whole blocks, and all of them, also if the region has an older version. */
  FULL;

  /**
   * Returns why a user may not choose this mode under a setting: it would show the network or the
   * sender more than the setting does.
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

  /** Returns the mode as users write it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
