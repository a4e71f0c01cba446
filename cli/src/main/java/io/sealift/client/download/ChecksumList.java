package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds a file in a list of checksums, in GNU form ({@code HEX name}) or BSD form ({@code SHA256
 * (name) = HEX}). If the list is PGP-clearsigned, lines outside the signed part are ignored,
 * because anyone could have added them. Verifying the signature is left to the user.
 */
public final class ChecksumList {
  public static final int MAX_BYTES = 4 << 20;

  private ChecksumList() {}

  /**
   * Returns the checksum of a file; prefers SHA-512 to SHA-256. An entry such as {@code dir/name}
   * is used only if no entry matches the name exactly.
   *
   * @param name the file's name without a directory; if it is empty, the list must have only one
   *     checksum
   * @throws CommandFailure if the list has no entry for the name, or entries that contradict each
   *     other
   */
  public static Checksum find(byte[] list, String name) throws CommandFailure {
    String text = ChecksumLine.textOf(list);
    // Accept a file that contains only the hex digest, such as Alpine's NAME.sha512.
    if (text.strip().matches("[0-9a-fA-F]{128}|[0-9a-fA-F]{64}")) {
      return new Checksum(text.strip());
    }
    Set<Checksum> exactMatches = new HashSet<>();
    Set<Checksum> suffixMatches = new HashSet<>();
    boolean hasEntries = false;
    for (Iterator<String> lines = signedLines(text).iterator(); lines.hasNext(); ) {
      Optional<ChecksumLine> entry = parseEntry(lines.next());
      if (entry.isPresent()) {
        hasEntries = true;
        String entryName = entry.get().name();
        if (entryName.equals(name)) {
          exactMatches.add(new Checksum(entry.get().hex()));
        } else if (name.isEmpty() || entryName.endsWith("/" + name)) {
          suffixMatches.add(new Checksum(entry.get().hex()));
        }
      }
    }
    if (!hasEntries) {
      throw CommandFailure.refused("is not a list of SHA-256 or SHA-512 checksums with file names");
    }
    Set<Checksum> matches = exactMatches.isEmpty() ? suffixMatches : exactMatches;
    // An exactly matching name may have one checksum per algorithm. A match that ignores
    // directories must be unique, because it could refer to different files.
    long maxMatches =
        exactMatches.isEmpty() ? 1 : matches.stream().map(Checksum::bits).distinct().count();
    if (matches.size() > maxMatches) {
      throw CommandFailure.refused(
          "has several checksums%s; give the right one as sha256:HEX or sha512:HEX"
              .formatted(
                  name.isEmpty() ? ", and the input has no file name" : " for \"" + name + "\""));
    }
    return matches.stream()
        .max(Comparator.comparingInt(Checksum::bits))
        .orElseThrow(() -> CommandFailure.refused("has no checksum for \"%s\"".formatted(name)));
  }

  private static Stream<String> signedLines(String text) {
    String signedHeader = "-----BEGIN PGP SIGNED MESSAGE-----";
    Stream<String> lines = text.lines().map(String::strip);
    return text.lines().anyMatch(line -> line.strip().equals(signedHeader))
        ? lines
            .dropWhile(line -> !line.equals(signedHeader))
            .dropWhile(line -> !line.isEmpty())
            .takeWhile(line -> !line.equals("-----BEGIN PGP SIGNATURE-----"))
            .map(line -> line.startsWith("- ") ? line.substring(2) : line)
        : lines;
  }

  private static Optional<ChecksumLine> parseEntry(String line) {
    return ChecksumLine.parseGnu(line)
        .or(() -> ChecksumLine.parseBsd(line))
        .filter(entry -> !entry.algorithm().equals(ChecksumLine.SHA_1));
  }
}
