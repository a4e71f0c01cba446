package io.sealift.client.input;

import static io.sealift.client.format.ImageRefusedException.refuseIf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * Finds the files of a tar archive without unpacking it. It refuses the features that tar
 * implementations interpret differently: links, sparse files, folders with content, repeated names
 * and stacked headers. So the import sees the same files as a user who unpacks the archive to
 * inspect it.
 */
final class TarIndex {
  private static final int RECORD_BYTES = TarConstants.DEFAULT_RCDSIZE;

  /**
   * The maximum size of one entry's headers. It bounds the memory that Commons Compress uses to
   * parse them.
   */
  private static final int MAX_HEADER_BYTES = 16 << 10;

  private static final int MAX_FILES = 2_000;
  private static final int SAMPLED_FILES = 20;
  private static final int SAMPLED_BYTES = 16 << 20;
  private static final int CHECKED_END_BYTES = 1 << 20;
  private static final String DAMAGED_MESSAGE =
      "the archive is cut off or damaged; get the file again";

  /** A file or folder, and the length of all its headers. */
  private record Header(TarArchiveEntry entry, int lengthBytes) {}

  private TarIndex() {}

  /**
   * Whether none of the first entries has the name or size of a disk. An archive with a disk has
   * only a few entries. False if the archive cannot be read.
   */
  @SuppressWarnings("checkstyle:IllegalCatch") // The libraries throw unchecked exceptions.
  static boolean startsWithoutDisk(DiskFileRange archive, Optional<Compression> compression) {
    try (InputStream file = new ConcatenatedInputStream(List.of(archive), bytesRead -> {});
        InputStream decompressed =
            compression.isPresent() ? compression.get().unpack(file, warning -> {}) : file;
        var tar =
            new TarArchiveInputStream(
                BoundedInputStream.builder()
                    .setInputStream(decompressed)
                    .setMaxCount(SAMPLED_BYTES)
                    .get())) {
      for (int count = 0; count < SAMPLED_FILES; count++) {
        TarArchiveEntry entry = tar.getNextEntry();
        if (entry == null) {
          return count > 0;
        }
        if (!entry.isCheckSumOK()) {
          return false;
        }
        if (entry.isDirectory()
            && entry.getName().matches("([^/]+/){0,2}(bin|boot|dev|etc|rootfs|usr)/")) {
          return true; // Files in a root file system may have any name and size.
        }
        if (entry.isFile()
            && (entry.getRealSize() > SAMPLED_BYTES
                || entry
                    .getName()
                    .matches("(?i).*\\.(raw|img|iso|qcow2|vmdk|vhdx?|vdi|ov[af])\\b.*"))) {
          return false;
        }
      }
      return true;
    } catch (IOException | RuntimeException e) {
      return false;
    }
  }

  /** Whether the file ends with the two empty records that end each complete tar archive. */
  static boolean hasEndMarker(DiskFileRange archive) throws IOException {
    byte[] marker = new byte[2 * RECORD_BYTES];
    return archive.sizeBytes() >= marker.length
        && archive.sizeBytes() % RECORD_BYTES == 0
        && Arrays.equals(
            readBytes(archive, archive.sizeBytes() - marker.length, marker.length), marker);
  }

  /**
   * Indexes a tar archive: maps each file's name to the byte range of its content, in archive
   * order.
   */
  static Map<String, DiskFileRange> read(DiskFileRange archive)
      throws IOException, ImageRefusedException {
    Map<String, DiskFileRange> files = new LinkedHashMap<>();
    long position = 0;
    for (int count = 0; position < archive.sizeBytes(); count++) {
      byte[] headerBytes = readBytes(archive, position, MAX_HEADER_BYTES);
      if (headerBytes[0] == 0) {
        // Accept the end marker only if zeros follow: a single zeroed header could otherwise hide
        // later files, such as the OVA's checksums.
        byte[] trailer = readBytes(archive, position, CHECKED_END_BYTES);
        refuseIf(!Arrays.equals(trailer, new byte[trailer.length]), DAMAGED_MESSAGE);
        break;
      }
      refuseIf(count == MAX_FILES, "the archive has more than %d files", MAX_FILES);
      Header header = parseHeader(headerBytes);
      String name = header.entry().getName().replaceFirst("^\\./", "");
      long start = position + header.lengthBytes();
      long size = header.entry().getSize();
      refuseIf(
          size > archive.sizeBytes() - start,
          "the archive is cut off in %s; get the file again",
          name);
      if (header.entry().isDirectory()) {
        refuseIf(size > 0, "the folder %s has a size", name);
      } else {
        refuseIf(!isSafeName(name), "the archive has a file with the unsafe name \"%s\"", name);
        refuseIf(files.containsKey(name), "the archive has two files named %s", name);
        files.put(name, new DiskFileRange(archive.path(), archive.offset() + start, size));
      }
      position = start + roundUpToRecord(size);
    }
    return files;
  }

  @SuppressWarnings(
      "checkstyle:IllegalCatch") // The tar library throws unchecked exceptions on corrupt input.
  private static Header parseHeader(byte[] headerBytes) throws ImageRefusedException {
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new ByteArrayInputStream(headerBytes), UTF_8.name())) {
      TarArchiveEntry first = recordAt(headerBytes, 0);
      int entryOffset = 0;
      if (first.isPaxHeader() || first.isGNULongNameEntry()) {
        refuseIf(first.getSize() > MAX_HEADER_BYTES / 2, "a header of the archive is too long");
        entryOffset = RECORD_BYTES + (int) roundUpToRecord(first.getSize());
      }
      if (first.isPaxHeader()) {
        requireValidPaxRecords(
            new String(headerBytes, RECORD_BYTES, (int) first.getSize(), ISO_8859_1));
      }
      TarArchiveEntry entry = recordAt(headerBytes, entryOffset);
      refuseIf(
          !Set.of(TarConstants.LF_NORMAL, TarConstants.LF_OLDNORM, TarConstants.LF_DIR)
                  .contains(entry.getLinkFlag())
              || new String(headerBytes, 0, entryOffset, ISO_8859_1).contains("GNU.sparse"),
          "%s is no plain file; pack the archive without links and without --sparse",
          entry.getName());
      return new Header(Objects.requireNonNull(tar.getNextEntry()), entryOffset + RECORD_BYTES);
    } catch (IOException | RuntimeException e) {
      throw new ImageRefusedException(DAMAGED_MESSAGE);
    }
  }

  /**
   * Validates PAX header records such as {@code 19 size=8589934592}. Commons Compress skips a
   * malformed record, while tar stops at it, so the two could see different files in one archive.
   */
  private static void requireValidPaxRecords(String text) throws ImageRefusedException {
    for (String remaining = text; !remaining.isEmpty(); ) {
      int length = Integer.parseInt(remaining.substring(0, remaining.indexOf(' ')));
      refuseIf(
          !remaining.substring(0, length).matches("(?s)[0-9]+ [!-<>-~]+=.*\n"), DAMAGED_MESSAGE);
      remaining = remaining.substring(length);
    }
  }

  private static TarArchiveEntry recordAt(byte[] headerBytes, int offset)
      throws ImageRefusedException {
    refuseIf(headerBytes.length < offset + RECORD_BYTES, DAMAGED_MESSAGE);
    TarArchiveEntry entry =
        new TarArchiveEntry(Arrays.copyOfRange(headerBytes, offset, offset + RECORD_BYTES));
    refuseIf(!entry.isCheckSumOK(), DAMAGED_MESSAGE);
    return entry;
  }

  /** Whether a name is a printable, normalized relative path, so that no other name aliases it. */
  private static boolean isSafeName(String name) {
    return TextSanitizer.isPrintable(name)
        && !name.contains("\\")
        && Stream.of(name.split("/", -1)).noneMatch(Set.of("", ".", "..")::contains);
  }

  private static long roundUpToRecord(long size) {
    return Math.ceilDiv(size, RECORD_BYTES) * RECORD_BYTES;
  }

  private static byte[] readBytes(DiskFileRange archive, long position, int maxBytes)
      throws IOException {
    return ConcatenatedInputStream.readAll(
        new DiskFileRange(
            archive.path(),
            archive.offset() + position,
            Math.min(maxBytes, archive.sizeBytes() - position)));
  }
}
