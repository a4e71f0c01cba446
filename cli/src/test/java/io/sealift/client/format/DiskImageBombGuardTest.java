package io.sealift.client.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small files whose tables name their only data for each part of a disk of 100 MiB. */
class DiskImageBombGuardTest {
  private static final String REPEATED = "the same bytes again and again";
  private static final int DISK_BYTES = 100 << 20;
  @TempDir Path directory;

  private Path image(String... options) throws Exception {
    Path raw = directory.resolve("small.raw");
    Files.write(raw, new byte[] {1});
    TestImages.truncate(raw, DISK_BYTES);
    Path image = directory.resolve("image");
    String[] command = new String[options.length + 5];
    System.arraycopy(new String[] {"convert", "-f", "raw"}, 0, command, 0, 3);
    System.arraycopy(options, 0, command, 3, options.length);
    command[command.length - 2] = raw.toString();
    command[command.length - 1] = image.toString();
    TestImages.qemuImg(command);
    return image;
  }

  /** Writes the first entry of a table over all others. */
  private static void repeat(Path image, long table, int entryBytes, int entries)
      throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      byte[] entry = new byte[entryBytes];
      file.seek(table);
      file.readFully(entry);
      for (int i = 1; i < entries; i++) {
        file.write(entry);
      }
    }
  }

  private static ByteBuffer read(Path image, long offset, ByteOrder order) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(order);
    try (FileChannel channel = FileChannel.open(image, StandardOpenOption.READ)) {
      assertThat(channel.read(bytes, offset)).isEqualTo(Long.BYTES);
    }
    return bytes;
  }

  private static void repeatQcow2(Path image) throws IOException {
    long l1 = read(image, 40, ByteOrder.BIG_ENDIAN).getLong(0);
    long l2 = read(image, l1, ByteOrder.BIG_ENDIAN).getLong(0) & 0x00ff_ffff_ffff_fe00L;
    repeat(image, l2, Long.BYTES, DISK_BYTES >> 16);
  }

  @Test
  void aCompressedQcow2ThatRepeatsItselfIsRefused() throws Exception {
    Path image = image("-c", "-O", "qcow2");
    repeatQcow2(image);
    TestImages.assertRefused(image, ImageFormat.QCOW2, REPEATED);
  }

  @Test
  void aQcow2ThatRepeatsItselfIsRefused() throws Exception {
    Path image = image("-O", "qcow2");
    repeatQcow2(image);
    TestImages.assertRefused(image, ImageFormat.QCOW2, REPEATED);
  }

  @Test
  void aVmdkThatRepeatsItselfIsRefused() throws Exception {
    Path image = image("-O", "vmdk");
    long directory = read(image, 56, ByteOrder.LITTLE_ENDIAN).getLong(0) * 512;
    long table = read(image, directory, ByteOrder.LITTLE_ENDIAN).getInt(0) * 512L;
    repeat(image, table, Integer.BYTES, 512);
    TestImages.assertRefused(image, ImageFormat.VMDK, REPEATED);
  }

  @Test
  void aVhdThatRepeatsItselfIsRefused() throws Exception {
    Path image = image("-O", "vpc", "-o", "force_size=on");
    long table = read(image, 512 + 16, ByteOrder.BIG_ENDIAN).getLong(0);
    repeat(image, table, Integer.BYTES, DISK_BYTES >> 21);
    TestImages.assertRefused(image, ImageFormat.VHD, REPEATED);
  }
}
