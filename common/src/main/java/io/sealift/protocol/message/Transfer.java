package io.sealift.protocol.message;

import java.util.Locale;
import java.util.Optional;

/** How the blocks of a copy reach the target region. The copy is the same. */
public enum Transfer {
  /** As a patch for a rule, under a rate limit, and if the link is slower than the work. */
  AUTO,
  /** Never as a patch. */
  PLAIN,
  /** Always as a patch, if the region has an older version. */
  COMPACT,
  /** Whole blocks, and all of them, also if the region has an older version. */
  FULL;

  /**
   * Returns why a user may not choose this mode under a setting: it would show the network or the
   * sender more than the setting does.
   */
  public Optional<String> refusalUnder(Transfer setting) {
    return this == FULL || this == setting || setting == AUTO || setting == COMPACT
        ? Optional.empty()
        : Optional.of(
            "the setting copy.transfer allows only %s here"
                .formatted(setting == FULL ? "full" : "plain or full"));
  }

  /** Whether lengths on the network may depend on the content. An import's store follows it too. */
  public boolean allowsCompression() {
    return this == AUTO || this == COMPACT;
  }

  /** Returns the mode as users write it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
