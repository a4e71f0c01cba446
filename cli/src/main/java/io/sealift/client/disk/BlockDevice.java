package io.sealift.client.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Queries Linux's {@code /sys} and {@code /proc} about block devices: mounts, write counters, loop
 * devices and the read-only flag. Thread-safe.
 */
public final class BlockDevice {
  private static final Path DEVICES_BY_NUMBER = Path.of("/sys/dev/block");
  static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final Path DEVICES_BY_NAME = Path.of("/sys/block");
  private static final int SECTORS_WRITTEN_FIELD = 6;
  private static final int SECTORS_DISCARDED_FIELD = 13;

  private BlockDevice() {}

  /**
   * Returns the device's write counters, or a constant if sysfs is unavailable. Unlike the
   * modification time, the counters also reveal writes through a mounted file system or another
   * device file.
   */
  static String writeCounters(Path device) throws IOException {
    try (FileChannel channel = FileChannel.open(device, StandardOpenOption.READ)) {
      // Flush first: the device's counters miss writes that are still in the page cache.
      channel.force(false);
    }
    long number = (long) Files.getAttribute(device, "unix:rdev");
    Path statistics = DEVICES_BY_NUMBER.resolve(majorAndMinor(number) + "/stat");
    try {
      String[] counts = Files.readString(statistics).strip().split("\\s+", -1);
      String discarded =
          counts.length > SECTORS_DISCARDED_FIELD ? counts[SECTORS_DISCARDED_FIELD] : "0";
      return "%s sectors written, %s discarded".formatted(counts[SECTORS_WRITTEN_FIELD], discarded);
    } catch (NoSuchFileException e) {
      return "unknown";
    }
  }

  /**
   * Formats a Linux device number ({@code st_rdev}) as {@code MAJOR:MINOR}, such as {@code 8:1}.
   */
  static String majorAndMinor(long number) {
    long major = ((number >> 8) & 0xfff) | ((number >> 32) & ~0xfffL);
    long minor = (number & 0xff) | ((number >> 12) & ~0xffL);
    return major + ":" + minor;
  }

  /**
   * Returns a loop device, such as {@code /dev/loop0}, that is backed by this file. A VM that runs
   * on such a device locks only the device, so the file's own locks do not reveal that VM.
   */
  static Optional<Path> findLoopDevice(Path file) throws IOException {
    String name = file.toRealPath() + "\n";
    for (String device :
        Objects.requireNonNullElse(DEVICES_BY_NAME.toFile().list(), new String[0])) {
      try {
        if (Files.readString(DEVICES_BY_NAME.resolve(device + "/loop/backing_file")).equals(name)) {
          return Optional.of(Path.of("/dev", device));
        }
      } catch (IOException e) {
        // Skip this device: it is not a loop device, or has just been detached.
      }
    }
    return Optional.empty();
  }

  /**
   * Reads the device's read-only flag. Trying to open the device would not reveal it, because Linux
   * lets read-only devices be opened for writing.
   */
  static boolean isReadOnly(Path device) throws IOException {
    Path flag = DEVICES_BY_NUMBER.resolve(deviceNumber(device) + "/ro");
    return Files.exists(flag) && Files.readString(flag).startsWith("1");
  }

  /** Whether two device files name the same device, or a disk and one of its partitions. */
  static boolean overlap(Path device, Path other) throws IOException {
    return overlap(deviceNumber(device), deviceNumber(other));
  }

  private static boolean overlap(String number, String otherNumber) throws IOException {
    if (!Files.exists(DEVICES_BY_NUMBER.resolve(number))
        || !Files.exists(DEVICES_BY_NUMBER.resolve(otherNumber))) {
      return number.equals(otherNumber);
    }
    Path first = DEVICES_BY_NUMBER.resolve(number).toRealPath();
    Path second = DEVICES_BY_NUMBER.resolve(otherNumber).toRealPath();
    return first.startsWith(second) || second.startsWith(first);
  }

  /**
   * Whether the device or one of its partitions is mounted for writing. False if that is unknown.
   */
  public static boolean isMounted(Path device) throws IOException {
    for (String mount :
        Files.exists(MOUNTS) ? Files.readAllLines(MOUNTS, ISO_8859_1) : List.<String>of()) {
      String[] fields = mount.split(" ", -1);
      if (fields[5].startsWith("rw") && overlap(deviceNumber(device), fields[2])) {
        return true;
      }
    }
    return false;
  }

  private static String deviceNumber(Path device) throws IOException {
    return majorAndMinor((long) Files.getAttribute(device, "unix:rdev"));
  }
}
