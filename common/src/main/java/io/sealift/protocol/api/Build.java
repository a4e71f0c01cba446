package io.sealift.protocol.api;

import io.sealift.model.digest.ImageDigest;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An image's digest together with its boot mode, architecture and platform. Two versions are equal
 * if their builds are equal, so the same bytes with another boot mode are a different build.
 */
public record Build(
    ImageDigest digest,
    Optional<String> bootMode,
    Optional<String> architecture,
    Optional<String> platform) {

  public static final String DEFAULT_BOOT_MODE = "BIOS";
  public static final String DEFAULT_ARCHITECTURE = "x86_64";
  public static final String DEFAULT_PLATFORM = "Others Linux";

  /**
   * Matches names of Windows. A short form must begin a word, so that {@code darwin23} does not
   * match.
   */
  private static final Pattern WINDOWS =
      Pattern.compile("(?i)windows|(?<![a-z])(win[ _-]?\\d|w(in)?(xp|2k|vista))");

  /** Whether a platform names Windows, in full or with a Proxmox OS type such as {@code win11}. */
  public static boolean isWindows(String platform) {
    // Convert to lower case first, as in the text that publishers sign. A case-insensitive match
    // would miss non-ASCII letters whose lower case is ASCII.
    return WINDOWS.matcher(platform.toLowerCase(Locale.ROOT)).find();
  }

  /**
   * Whether both builds have the same digest and boot facts. An omitted boot fact equals its
   * default, and the platform's case is ignored.
   */
  public boolean isSameAs(Build other) {
    return normalized().equals(other.normalized());
  }

  /**
   * Whether importing this build would duplicate {@code existing}. Boot facts that this build omits
   * match any value. Otherwise a user could import a withdrawn version again just by leaving out an
   * option.
   */
  public boolean matches(Build existing) {
    return existing.isSameAs(
        new Build(
            digest,
            bootMode.or(existing::bootMode),
            architecture.or(existing::architecture),
            platform.or(existing::platform)));
  }

  /**
   * Returns the canonical form for comparisons: with defaults filled in, and the platform in lower
   * case.
   */
  public Build normalized() {
    return new Build(
        digest,
        Optional.of(bootMode.orElse(DEFAULT_BOOT_MODE)),
        Optional.of(architecture.orElse(DEFAULT_ARCHITECTURE)),
        Optional.of(platform.orElse(DEFAULT_PLATFORM).toLowerCase(Locale.ROOT)));
  }
}
