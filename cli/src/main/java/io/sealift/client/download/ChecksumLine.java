package io.sealift.client.download;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of a list of checksums, or of an OVA's manifest.
 *
 * @param algorithm {@code SHA-1}, {@code SHA-256} or {@code SHA-512}
 * @param name the file's path, without a leading {@code ./}
 * @param hex the checksum in upper- or lower-case hexadecimal
 */
public record ChecksumLine(String algorithm, String name, String hex) {
  static final String SHA_1 = "SHA-1";

  private static final Map<Integer, String> ALGORITHM_BY_DIGITS =
      Map.of(40, SHA_1, 64, "SHA-256", 128, "SHA-512");
  private static final String HEX = "(?<hex>[0-9a-fA-F]{40,128})";
  private static final String NAME = "(?:\\./)?(?<name>.{1,4096})";
  private static final Pattern GNU = Pattern.compile(HEX + "[ \\t]++\\*?" + NAME);
  private static final Pattern BSD =
      Pattern.compile("(?i)SHA(?:2?-)?(?<kind>1|256|512) ?\\(" + NAME + "\\) ?= ?" + HEX);

  /**
   * Decodes a checksum file as UTF-8, and removes the byte order mark that Windows programs write.
   */
  public static String textOf(byte[] content) {
    return new String(content, StandardCharsets.UTF_8).replace("\uFEFF", "");
  }

  /**
   * Parses a GNU-style checksum line, {@code HEX name}. Returns empty if the line has another form.
   */
  static Optional<ChecksumLine> parseGnu(String line) {
    return of(GNU.matcher(line));
  }

  /**
   * Parses a BSD-style checksum line, {@code SHA256 (name) = HEX}. Returns empty if the line has
   * another form.
   */
  public static Optional<ChecksumLine> parseBsd(String line) {
    Matcher matcher = BSD.matcher(line);
    return of(matcher).filter(entry -> entry.algorithm.equals("SHA-" + matcher.group("kind")));
  }

  private static Optional<ChecksumLine> of(Matcher matcher) {
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String hex = matcher.group("hex");
    return Optional.ofNullable(ALGORITHM_BY_DIGITS.get(hex.length()))
        .map(algorithm -> new ChecksumLine(algorithm, matcher.group("name"), hex));
  }

  /** Reads the stream to its end, and returns whether it has this checksum. */
  public boolean matches(InputStream file) throws IOException {
    MessageDigest digest = Checksum.newDigest(algorithm);
    new DigestInputStream(new BufferedInputStream(file, 1 << 20), digest)
        .transferTo(OutputStream.nullOutputStream());
    return HexFormat.of().formatHex(digest.digest()).equalsIgnoreCase(hex);
  }
}
