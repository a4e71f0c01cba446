package io.sealift.protocol.api;

import java.util.Optional;

/**
 * The file that a version was imported from, as the client reported it. Only the owner sees it.
 *
 * @param address its URL without credentials and query; empty for a local file
 * @param checksum {@code sha256:} or {@code sha512:}, and hexadecimal digits in lower case; empty
 *     if the file was not checked
 * @param readAs the client options, if any, that determined how disks were read from the file
 */
public record ImportedFrom(
    Optional<String> address, Optional<String> checksum, Optional<String> readAs) {

  /**
   * Returns a copy without the file's checksum. The coordinator can then match the import to an
   * existing version only by the digests of its disks.
   */
  public ImportedFrom withoutChecksum() {
    return new ImportedFrom(address, Optional.empty(), readAs);
  }
}
