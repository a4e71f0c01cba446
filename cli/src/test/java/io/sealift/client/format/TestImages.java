package io.sealift.client.format;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Real disk images of each format, and ways to damage them. */
final class TestImages {
  static final int DISK_BYTES = 8 << 20;

  private final Path directory;

  TestImages(Path directory) {
    this.directory = directory;
  }

  static void assertRefused(Path image, ImageFormat format, String reason) {
    assertThatThrownBy(() -> new ImageInspector().inspect(image, format))
        .isInstanceOf(ImageRefusedException.class)
        .hasMessageContaining(reason);
  }

  /** A disk with data at its very end, where partition tables have their copy. */
  Path rawDisk() throws IOException {
    Path raw = directory.resolve("disk.raw");
    byte[] bytes = new byte[DISK_BYTES];
    SplittableRandom random = new SplittableRandom(7);
    for (int from = 0; from < DISK_BYTES; from += 2 << 20) {
      byte[] part = new byte[300_000];
      random.nextBytes(part);
      System.arraycopy(part, 0, bytes, from, part.length);
    }
    byte[] end = new byte[777];
    random.nextBytes(end);
    System.arraycopy(end, 0, bytes, DISK_BYTES - end.length, end.length);
    Files.write(raw, bytes);
    return raw;
  }

  Path converted(Path raw, ImageFormat format, @Nullable String options)
      throws IOException, InterruptedException {
    Path image = directory.resolve("image." + format.label());
    if (options == null) {
      qemuImg("convert", "-f", "raw", "-O", format.driver(), raw.toString(), image.toString());
    } else {
      qemuImg(
          "convert",
          "-f",
          "raw",
          "-O",
          format.driver(),
          "-o",
          options,
          raw.toString(),
          image.toString());
    }
    return image;
  }

  void assertConvertsTo(Path raw, InspectedImage image)
      throws IOException, InterruptedException, ImageRefusedException {
    Path back = directory.resolve("back.raw");
    Files.deleteIfExists(back);
    new QemuImg(true).convert(image, back, () -> {});
    assertThat(Files.mismatch(raw, back)).isEqualTo(-1);
  }

  static void qemuImg(String... arguments) throws IOException, InterruptedException {
    requirePrograms("qemu-img");
    String[] command = new String[arguments.length + 1];
    command[0] = "qemu-img";
    System.arraycopy(arguments, 0, command, 1, arguments.length);
    Path log = Files.createTempFile("qemu-img", ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    Files.delete(log);
  }

  static long swap(long value, int bytes) {
    return bytes == 4 ? Integer.reverseBytes((int) value) & 0xffffffffL : Long.reverseBytes(value);
  }

  static void patch(Path image, long offset, int bytes, long value) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.seek(offset);
      for (int i = bytes - 1; i >= 0; i--) {
        file.write((int) (value >>> (8 * i)));
      }
    }
  }

  /** Changes a VHD's footer and its copy at the start, and corrects the checksums. */
  static void patchFooter(Path image, int offset, int bytes, long value) throws IOException {
    patchFooterAt(image, Files.size(image) - 512, offset, bytes, value);
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "r")) {
      if (file.readLong() != 0x636f6e6563746978L) { // conectix
        return;
      }
    }
    patchFooterAt(image, 0, offset, bytes, value);
  }

  static void patchFooterAt(Path image, long start, int offset, int bytes, long value)
      throws IOException {
    patch(image, start + offset, bytes, value);
    patch(image, start + 64, 4, 0);
    byte[] footer = new byte[512];
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "r")) {
      file.seek(start);
      file.readFully(footer);
    }
    int sum = 0;
    for (byte b : footer) {
      sum += b & 0xff;
    }
    patch(image, start + 64, 4, ~sum & 0xffffffffL);
  }

  static void replaceInDescriptor(Path image, String from, String to) throws IOException {
    byte[] bytes = Files.readAllBytes(image);
    String text = new String(bytes, 512, 10_240, ISO_8859_1);
    assertThat(text).contains(from);
    String changed = text.replace(from, to);
    byte[] descriptor = changed.getBytes(ISO_8859_1);
    System.arraycopy(descriptor, 0, bytes, 512, Math.min(descriptor.length, 10_240));
    Files.write(image, bytes);
  }

  /** Names the extent, and the encoding that the name is in. */
  static void nameInDescriptor(Path image, String encoding, String name) throws IOException {
    String bytes = new String(name.getBytes(Charset.forName(encoding)), ISO_8859_1);
    replaceInDescriptor(image, "version=1\n", "version=1\nencoding=\"%s\"\n".formatted(encoding));
    replaceInDescriptor(image, "image.vmdk", bytes + ".vmdk");
  }

  static void truncate(Path image, long size) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(size);
    }
  }
}
