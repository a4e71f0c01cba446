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
  private static final String DAMAGED = "the archive is cut off or damaged; get the file again";

  /** A file or folder, and the length of all its headers. */
  private record Header(TarArchiveEntry entry, int lengthBytes) {}

  private TarIndex() {}

  /**
   * Whether none of the first entries has the name or size of a disk. An archive with a disk has
   * only a few entries. False if the archive cannot be read.
   */
  @SuppressWarnings("checkstyle:IllegalCatch") // The libraries throw unchecked exceptions.
  static boolean startsWithoutDisk(DiskFileRange archive, Optional<Compression> compression) {
    try (InputStream file = new ConcatenatedInputStream(List.of(archive), done -> {});
        InputStream plain = compression.isPresent() ? compression.get().unpack(file) : file;
        var tar =
            new TarArchiveInputStream(
                BoundedInputStream.builder()
                    .setInputStream(plain)
                    .setMaxCount(SAMPLED_BYTES)
                    .get())) {
      for (int count = 0; count < SAMPLED_FILES; count++) {
        TarArchiveEntry entry = tar.getNextEntry();
        if (entry == null) {
          return count > 1;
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

  /**
   * Indexes a tar archive: maps each file's name to the byte range of its content, in archive
   * order.
   */
  static Map<String, DiskFileRange> read(DiskFileRange archive)
      throws IOException, ImageRefusedException {
    Map<String, DiskFileRange> files = new LinkedHashMap<>();
    long position = 0;
    for (int count = 0; position < archive.sizeBytes(); count++) {
      byte[] head = bytes(archive, position, MAX_HEADER_BYTES);
      if (head[0] == 0) {
        // Accept the end marker only if zeros follow: a single zeroed header could otherwise hide
        // later files, such as the OVA's checksums.
        byte[] end = bytes(archive, position, CHECKED_END_BYTES);
        refuseIf(!Arrays.equals(end, new byte[end.length]), DAMAGED);
        break;
      }
      refuseIf(count == MAX_FILES, "the archive has more than %d files", MAX_FILES);
      Header header = header(head);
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
        refuseIf(!isPlain(name), "the archive has a file with the unsafe name \"%s\"", name);
        refuseIf(files.containsKey(name), "the archive has two files named %s", name);
        files.put(name, new DiskFileRange(archive.path(), archive.offset() + start, size));
      }
      position = start + padded(size);
    }
    return files;
  }

  @SuppressWarnings(
      "checkstyle:IllegalCatch") // The tar library throws unchecked exceptions on corrupt input.
  private static Header header(byte[] head) throws ImageRefusedException {
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(new ByteArrayInputStream(head), UTF_8.name())) {
      TarArchiveEntry first = recordAt(head, 0);
      int own = 0;
      if (first.isPaxHeader() || first.isGNULongNameEntry()) {
        refuseIf(first.getSize() > MAX_HEADER_BYTES / 2, "a header of the archive is too long");
        own = RECORD_BYTES + (int) padded(first.getSize());
      }
      if (first.isPaxHeader()) {
        requireRecords(new String(head, RECORD_BYTES, (int) first.getSize(), ISO_8859_1));
      }
      TarArchiveEntry plain = recordAt(head, own);
      refuseIf(
          !Set.of(TarConstants.LF_NORMAL, TarConstants.LF_OLDNORM, TarConstants.LF_DIR)
                  .contains(plain.getLinkFlag())
              || new String(head, 0, own, ISO_8859_1).contains("GNU.sparse"),
          "%s is no plain file; pack the archive without links and without --sparse",
          plain.getName());
      return new Header(Objects.requireNonNull(tar.getNextEntry()), own + RECORD_BYTES);
    } catch (IOException | RuntimeException e) {
      throw new ImageRefusedException(DAMAGED);
    }
  }

  /**
   * Validates PAX header records such as {@code 19 size=8589934592}. Commons Compress skips a
   * malformed record, while tar stops at it, so the two could see different files in one archive.
   */
  private static void requireRecords(String text) throws ImageRefusedException {
    for (String rest = text; !rest.isEmpty(); ) {
      int length = Integer.parseInt(rest.substring(0, rest.indexOf(' ')));
      refuseIf(!rest.substring(0, length).matches("(?s)[0-9]+ [!-<>-~]+=.*\n"), DAMAGED);
      rest = rest.substring(length);
    }
  }

  private static TarArchiveEntry recordAt(byte[] head, int offset) throws ImageRefusedException {
    refuseIf(head.length < offset + RECORD_BYTES, DAMAGED);
    TarArchiveEntry entry =
        new TarArchiveEntry(Arrays.copyOfRange(head, offset, offset + RECORD_BYTES));
    refuseIf(!entry.isCheckSumOK(), DAMAGED);
    return entry;
  }

  /** Whether a name is a printable, normalized relative path, so that no other name aliases it. */
  private static boolean isPlain(String name) {
    return TextSanitizer.isPrintable(name)
        && !name.contains("\\")
        && Stream.of(name.split("/", -1)).noneMatch(Set.of("", ".", "..")::contains);
  }

  private static long padded(long size) {
    return (size + RECORD_BYTES - 1) / RECORD_BYTES * RECORD_BYTES;
  }

  private static byte[] bytes(DiskFileRange archive, long position, int most) throws IOException {
    return ConcatenatedInputStream.bytesOf(
        new DiskFileRange(
            archive.path(),
            archive.offset() + position,
            Math.min(most, archive.sizeBytes() - position)));
  }
}
