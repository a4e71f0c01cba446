package io.sealift.client.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageRefusedException;
import java.io.ByteArrayOutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TarIndexTest {
  private static final byte[] DISK = "KDMV".getBytes(ISO_8859_1);
  private static final long LARGE = 9L << 30;

  @TempDir Path directory;
  private final ByteArrayOutputStream tar = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(strings = {"ustar", "gnu", "pax"})
  void aDiskIsReadWhereTarStoredIt(String format) throws Exception {
    Files.write(directory.resolve("image.vmdk"), DISK);
    Files.writeString(directory.resolve("vm.ovf"), "<Envelope/>");
    Path ova = directory.resolve("vm.ova");
    List<String> command =
        List.of("tar", "cf", ova.toString(), "--format", format, "vm.ovf", "./image.vmdk");
    Process packing = new ProcessBuilder(command).directory(directory.toFile()).start();
    assertThat(packing.waitFor()).isZero();

    assertThat(ConcatenatedInputStream.readAll(Objects.requireNonNull(read(ova).get("image.vmdk"))))
        .isEqualTo(DISK);
  }

  /** Beyond 8 GiB the size does not fit into its field: programs write it in two other ways. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDiskCanBeLargerThanTheFieldForItsSize(boolean inExtension) throws Exception {
    if (inExtension) {
      add("x", 'x', "0", "19 size=%d\n".formatted(LARGE).getBytes(ISO_8859_1));
      header("large.vmdk", '0', octal(0));
    } else {
      header("large.vmdk", '0', "\u0080\0\0\0\0\0\0\u0002@\0\0\0");
    }
    Path ova = write();
    try (RandomAccessFile file = new RandomAccessFile(ova.toFile(), "rw")) {
      file.seek(file.length());
      file.write(DISK);
      file.setLength(tar.size() + LARGE + 1024);
    }

    assertThat(read(ova).get("large.vmdk")).isEqualTo(new DiskFileRange(ova, tar.size(), LARGE));
  }

  @Test
  void namesOfAnyLengthAndLanguageAreRead() throws Exception {
    String name = "ü".repeat(150) + ".vmdk";
    add(
        "././@LongLink",
        'L',
        "",
        new String(name.getBytes(UTF_8), ISO_8859_1).getBytes(ISO_8859_1));
    add("short", '0', "", DISK);
    add("second.vmdk", '0', "", DISK);
    add("vm.ovf", '0', "", "<Envelope/>".getBytes(ISO_8859_1));

    assertThat(read(write()).keySet()).containsExactly(name, "second.vmdk", "vm.ovf");
  }

  @ParameterizedTest
  @CsvSource({
    "../disk.vmdk, 0, '', unsafe name",
    "/etc/passwd, 0, '', unsafe name",
    "a\\b.vmdk, 0, '', unsafe name",
    "disk.vmdk, 0, 00000010000, cut off",
    "disk.vmdk, 0, 77777777777, cut off",
    "disk.vmdk, 0, -0000000001, damaged",
    "disk.vmdk, 0, \u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff\u00ff,"
        + " damaged",
    "folder, 5, '', has a size",
    "folder/, 0, '', has a size",
    "global, g, '', no plain file",
    "disk.vmdk, 2, '', no plain file",
    "disk.vmdk, 1, '', no plain file",
    "disk.vmdk, S, '', no plain file",
    "././@LongLink, L, 00100000000, too long",
  })
  void aHostileArchiveIsRefused(String name, char type, String size, String reason)
      throws Exception {
    add(name, type, size, DISK);

    assertRefused(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "'22 GNU.sparse.major=1\n', sparse",
    "'99 size=1\n', damaged",
    "'4 a=', damaged",
    "'3 a\n', damaged",
    "'x size=1\n', damaged",
    "'10 size=-\n', damaged",
    "'23 size=99999999999999\n', cut off",
    "'15 path=../../x\n', damaged",
    "'16 path=../../x\n', unsafe name",
  })
  void aHostileExtensionIsRefused(String records, String reason) throws Exception {
    add("x", 'x', "", records.getBytes(ISO_8859_1));
    add("disk.vmdk", '0', "", DISK);

    assertRefused(reason);
  }

  @Test
  void twoFilesOfOneNameAndDamagedHeadersAreRefused() throws Exception {
    add("disk.vmdk", '0', "", DISK);
    byte[] one = tar.toByteArray();
    add("./disk.vmdk", '0', "", DISK);
    assertRefused("two files named");

    tar.reset();
    one[3]++;
    tar.write(one);
    assertRefused("damaged");
  }

  @Test
  void stackedHeadersAreRefusedBeforeTheyFillTheMemory() throws Exception {
    add("x", 'x', "", "6 a=b\n".getBytes(ISO_8859_1));
    add("x", 'x', "", "6 c=d\n".getBytes(ISO_8859_1));
    add("disk.vmdk", '0', "", DISK);

    assertRefused("no plain file");
  }

  @Test
  void zerosInPlaceOfAHeaderHideNoFile() throws Exception {
    add("disk.vmdk", '0', "", DISK);
    tar.writeBytes(new byte[4096]);
    add("vm.mf", '0', "", DISK);

    assertRefused("damaged");
  }

  private static Map<String, DiskFileRange> read(Path archive) throws Exception {
    return TarIndex.read(DiskFileRange.whole(archive));
  }

  private void assertRefused(String reason) throws Exception {
    Path ova = write();
    assertThatThrownBy(() -> read(ova))
        .isInstanceOf(ImageRefusedException.class)
        .hasMessageContaining(reason);
  }

  private Path write() throws Exception {
    return Files.write(directory.resolve("vm.ova"), tar.toByteArray());
  }

  /** Adds a file; its size is stated as it is, unless another is given. */
  private void add(String name, char type, String size, byte[] content) {
    header(name, type, size.isEmpty() || size.equals("0") ? octal(content.length) : size);
    tar.writeBytes(content);
    tar.writeBytes(new byte[-content.length & 511]);
  }

  private static String octal(long number) {
    return "%011o".formatted(number);
  }

  private void header(String name, char type, String size) {
    byte[] header = new byte[512];
    List<Object> fields = new ArrayList<>(List.of(0, name, 124, size, 148, "        "));
    fields.addAll(List.of(156, String.valueOf(type), 257, "ustar\0" + "00"));
    for (int i = 0; i < fields.size(); i += 2) {
      byte[] field = ((String) fields.get(i + 1)).getBytes(ISO_8859_1);
      System.arraycopy(field, 0, header, (int) fields.get(i), field.length);
    }
    int sum = 0;
    for (byte next : header) {
      sum += next & 0xff;
    }
    byte[] checksum = "%06o\0 ".formatted(sum).getBytes(ISO_8859_1);
    System.arraycopy(checksum, 0, header, 148, checksum.length);
    tar.writeBytes(header);
  }
}
