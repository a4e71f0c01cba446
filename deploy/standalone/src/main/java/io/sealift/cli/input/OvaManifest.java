package io.sealift.cli.input;

import static io.sealift.disk.image.ImageRefusedException.refuseIf;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.disk.image.ImageRefusedException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The checksums in the {@code .mf} file of an OVA: DMTF DSP0243, section 5.1. Older programs write
 * SHA-1.
 */
record OvaManifest(Map<String, OvaManifest.Sum> sums) {
  private static final Pattern LINE =
      Pattern.compile(
          "(?i)SHA(?:2?-)?(1|256|512) ?\\((?:\\./)?(.{1,1000})\\) ?= ?([0-9a-f]{40,128})");

  /** The checksum of one file. The algorithm has its name in Java. */
  record Sum(String algorithm, String hex) {
    boolean matches(InputStream file) throws IOException {
      try {
        MessageDigest digest = MessageDigest.getInstance(algorithm);
        new DigestInputStream(new BufferedInputStream(file, 1 << 20), digest)
            .transferTo(OutputStream.nullOutputStream());
        return HexFormat.of().formatHex(digest.digest()).equalsIgnoreCase(hex);
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  static OvaManifest parse(byte[] text) throws ImageRefusedException {
    Map<String, Sum> sums = new LinkedHashMap<>();
    Iterator<String> lines =
        new String(text, UTF_8)
            .replace("\uFEFF", "")
            .lines()
            .map(String::trim)
            .filter(line -> !line.isEmpty())
            .iterator();
    while (lines.hasNext()) {
      Matcher line = LINE.matcher(lines.next());
      refuseIf(
          !line.matches(),
          "entry %d of its manifest is no SHA-1, SHA-256 or SHA-512 checksum",
          sums.size() + 1);
      refuseIf(sums.containsKey(line.group(2)), "its manifest lists %s twice", line.group(2));
      sums.put(line.group(2), new Sum("SHA-" + line.group(1), line.group(3)));
    }
    return new OvaManifest(sums);
  }
}
