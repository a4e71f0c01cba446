package io.sealift.disk.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.protocol.ForeignText;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads an OVA file: a tar archive with the description of a machine and its disks. Nothing is
 * unpacked; each disk is read inside the archive. Archives with other content are refused.
 *
 * <p>Header of each file, 512 bytes: 0 name, 124 size, 148 checksum, 156 type, 257 {@code ustar}.
 * Its content follows, padded to 512 bytes. Headers of types {@code L} and {@code x} hold a longer
 * name or a larger size for the next file.
 */
public final class OvaArchive {
  private static final int BLOCK_BYTES = 512;
  private static final int SIZE_OFFSET = 124;
  private static final int SIZE_BYTES = 12;
  private static final int CHECKSUM_OFFSET = 148;
  private static final int CHECKSUM_BYTES = 8;
  private static final int MAX_EXTENSION_BYTES = 64 << 10;
  private static final int MAX_FILES = 1_000;
  private static final String NAME = "path";
  private static final String SIZE = "size";

  private final Path path;
  private final ImageBytes bytes;
  private final Map<String, DiskSource> files = new LinkedHashMap<>();
  private final Map<String, DiskSource> disks = new LinkedHashMap<>();

  private OvaArchive(Path path, ImageBytes bytes) throws IOException, ImageRefusedException {
    this.path = path;
    this.bytes = bytes;
    readHeaders();
    for (Map.Entry<String, DiskSource> file : files.entrySet()) {
      Optional<FileKind> kind = new ImageInspector().otherThanRaw(file.getValue());
      if (kind.flatMap(FileKind::format).isPresent()) {
        disks.put(file.getKey(), file.getValue());
      }
    }
  }

  public static OvaArchive read(Path path) throws IOException, ImageRefusedException {
    DiskSource whole = DiskSource.whole(path);
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      return new OvaArchive(path, new ImageBytes(channel, 0, whole.sizeBytes()));
    }
  }

  /**
   * The files that look like a disk in a supported format, by name, in the order of the archive.
   */
  public Map<String, DiskSource> disks() {
    return Collections.unmodifiableMap(disks);
  }

  public Optional<DiskSource> file(String name) {
    return Optional.ofNullable(files.get(name));
  }

  private void readHeaders() throws IOException, ImageRefusedException {
    Map<String, String> extension = new LinkedHashMap<>();
    long position = 0;
    while (bytes.holds(position, BLOCK_BYTES)) {
      ByteBuffer header = bytes.read(position, BLOCK_BYTES, ByteOrder.BIG_ENDIAN);
      if (header.get(0) == 0) {
        return;
      }
      refuseIf(!bytes.has(position + 257, "ustar") || !checksumMatches(header), "it is damaged");
      long start = position + BLOCK_BYTES;
      char type = (char) header.get(156);
      long length = number(header);
      if (type == 'L' || type == 'x') {
        readExtension(type, start, length, extension);
      } else {
        refuseIf(type != '0' && type != 0 && type != '5', "it holds more than plain files");
        if (extension.containsKey(SIZE)) {
          length = decimal(extension.getOrDefault(SIZE, ""));
        }
        refuseIf(!bytes.holds(start, length), "it is cut off");
        if (type != '5') { // Folders are skipped; files in them are refused.
          add(extension.getOrDefault(NAME, name(header)), new DiskSource(path, start, length));
        }
        extension.clear();
      }
      position = start + (length + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }
  }

  private void add(String written, DiskSource file) throws ImageRefusedException {
    String name = written.startsWith("./") ? written.substring(2) : written;
    refuseIf(
        name.isEmpty() || name.matches("(?s).*[/\\\\].*") || !ForeignText.isPrintable(name),
        "it holds folders");
    refuseIf(files.put(name, file) != null, "it holds two files of one name");
    refuseIf(files.size() > MAX_FILES, "it holds too many files");
  }

  private void readExtension(char type, long start, long length, Map<String, String> into)
      throws IOException, ImageRefusedException {
    refuseIf(length > MAX_EXTENSION_BYTES, "a name in it is too long");
    String text = ascii(bytes.read(start, (int) length, ByteOrder.BIG_ENDIAN), 0, (int) length);
    if (type == 'L') {
      into.put(NAME, text(text));
    } else {
      readRecords(text, into);
    }
  }

  /** The POSIX format can store the first part of a path in a second field. */
  private static String name(ByteBuffer header) {
    boolean posix = header.get(262) == 0;
    String folder = posix ? ascii(header, 345, 155) : "";
    return text((folder.isEmpty() ? "" : folder + "/") + ascii(header, 0, 100));
  }

  /** Lines such as {@code 19 size=8589934592}, each with its own length in front. */
  private static void readRecords(String text, Map<String, String> into)
      throws ImageRefusedException {
    int start = 0;
    while (start < text.length()) {
      int space = text.indexOf(' ', start);
      int equals = text.indexOf('=', start);
      refuseIf(space < 0 || equals < space, "it is damaged");
      long end = start + decimal(text.substring(start, space));
      refuseIf(end <= equals || end > text.length(), "it is damaged");
      String key = text.substring(space + 1, equals);
      refuseIf(key.startsWith("GNU.sparse"), "it holds sparse files");
      into.put(key, text(text.substring(equals + 1, (int) end - 1)));
      start = (int) end;
    }
  }

  private static long decimal(String digits) throws ImageRefusedException {
    refuseIf(!digits.matches("[0-9]{1,18}"), "it is damaged");
    return Long.parseLong(digits);
  }

  /** Octal digits. For large files, a binary number that is marked by its first bit. */
  private static long number(ByteBuffer header) throws ImageRefusedException {
    if (header.get(SIZE_OFFSET) < 0) {
      byte[] number = new byte[SIZE_BYTES];
      header.get(SIZE_OFFSET, number);
      number[0] &= 0x7f;
      BigInteger value = new BigInteger(number);
      refuseIf(value.bitLength() >= Long.SIZE, "it is damaged");
      return value.longValue();
    }
    String digits = ascii(header, SIZE_OFFSET, SIZE_BYTES).strip();
    refuseIf(!digits.matches("[0-7]{1,12}"), "it is damaged");
    return Long.parseLong(digits, 8);
  }

  /** The sum of all bytes, with spaces in place of the checksum. */
  private static boolean checksumMatches(ByteBuffer header) {
    int sum = CHECKSUM_BYTES * ' ';
    for (int i = 0; i < BLOCK_BYTES; i++) {
      boolean own = i >= CHECKSUM_OFFSET && i < CHECKSUM_OFFSET + CHECKSUM_BYTES;
      sum += own ? 0 : header.get(i) & 0xff;
    }
    String written = ascii(header, CHECKSUM_OFFSET, CHECKSUM_BYTES).strip();
    return written.matches("[0-7]+") && Integer.parseInt(written, 8) == sum;
  }

  /** Reads a field up to its first zero byte, with one character per byte. */
  private static String ascii(ByteBuffer bytes, int offset, int length) {
    byte[] field = new byte[length];
    bytes.get(offset, field);
    String text = new String(field, ISO_8859_1);
    int end = text.indexOf('\0');
    return end < 0 ? text : text.substring(0, end);
  }

  private static String text(String bytes) {
    return new String(bytes.getBytes(ISO_8859_1), UTF_8);
  }

  private static void refuseIf(boolean wrong, String reason) throws ImageRefusedException {
    if (wrong) {
      throw new ImageRefusedException("ova: " + reason);
    }
  }
}
