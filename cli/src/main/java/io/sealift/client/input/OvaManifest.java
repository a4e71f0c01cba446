package io.sealift.client.input;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.client.download.ChecksumLine;
import io.sealift.client.format.ImageRefusedException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The checksums in the {@code .mf} file of an OVA: DMTF DSP0243, section 5.1. Older programs write
 * SHA-1.
 */
record OvaManifest(Map<String, ChecksumLine> checksums) {
  static OvaManifest parse(byte[] text) throws ImageRefusedException {
    Map<String, ChecksumLine> checksums = new LinkedHashMap<>();
    Iterator<String> lines =
        ChecksumLine.textOf(text)
            .lines()
            .map(String::trim)
            .filter(line -> !line.isEmpty())
            .iterator();
    while (lines.hasNext()) {
      Optional<ChecksumLine> line = ChecksumLine.parseBsd(lines.next());
      refuseIf(
          line.isEmpty(),
          "entry %d of its manifest is no SHA-1, SHA-256 or SHA-512 checksum",
          checksums.size() + 1);
      ChecksumLine checksum = line.orElseThrow();
      refuseIf(
          checksums.containsKey(checksum.name()), "its manifest lists %s twice", checksum.name());
      checksums.put(checksum.name(), checksum);
    }
    return new OvaManifest(checksums);
  }
}
