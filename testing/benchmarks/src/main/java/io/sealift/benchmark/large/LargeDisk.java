package io.sealift.benchmark.large;

import io.sealift.benchmark.image.ImageMaker;
import io.sealift.benchmark.peer.Programs;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One raw file that changes from version to version. It has Debian with real updates, and programs
 * of this machine.
 *
 * @param parts has the {@link DebianVersion}s, and keeps the parts of this disk
 * @param realBytes the least size of the real files; Debian alone has about 0.5 GiB
 * @param copies 1 for only the real disk; each further copy is scrambled, and has the same updates
 */
public record LargeDisk(Path parts, Path file, long realBytes, int copies) {
  private static final long DEBIAN_BYTES = 1L << 30;
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** Creates the parts, unless they exist. */
  public void createParts() throws IOException, InterruptedException {
    DebianVersion.createOutdated(parts);
    script("parts", realBytes >> 20);
  }

  /** Creates the file as it is in week 1, 2 or 3. */
  public void create(int week) throws IOException, InterruptedException {
    script("programs", realBytes >> 20);
    script("week", week);
    updateCopies(copyBytes());
  }

  /** Changes the file in place. */
  public void update(int week) throws IOException, InterruptedException {
    script("week", week);
    updateCopies(DEBIAN_BYTES);
  }

  /** Changes the file in place for a week after the third. Needs more than Debian alone. */
  public void replaceFiles(int week) throws IOException, InterruptedException {
    script("files", week);
    Directories.syncAll(file);
  }

  /** Whether the disk has programs of this machine beside Debian. */
  public boolean hasPrograms() throws IOException {
    return copyBytes() > DEBIAN_BYTES;
  }

  /** Replaces the file with one new file system that has the real files of week 3. */
  public void rebuild() throws IOException, InterruptedException {
    script("rebuilt", realBytes >> 20);
    Directories.syncAll(file);
  }

  /** Reads the whole file, so that the next reader finds it in the page cache if it fits. */
  public long dataBytes() throws IOException {
    return DiskBlocks.dataBytes(file);
  }

  /** The size of the blocks that week 2 or 3 changes. */
  public long changedBytes(int week) throws IOException {
    return copies
        * DiskBlocks.changedBytes(
            parts.resolve("week-%d.raw".formatted(week - 1)),
            parts.resolve("week-%d.raw".formatted(week)));
  }

  /** The number of packages that week 3 updates. */
  public int updatedPackages() throws IOException {
    return Files.readAllLines(parts.resolve("week-3.packages")).size();
  }

  private long copyBytes() throws IOException {
    return DEBIAN_BYTES + Files.size(parts.resolve("programs-%d.raw".formatted(realBytes >> 20)));
  }

  private void updateCopies(long bytes) throws IOException {
    for (int copy = 1; copy < copies; copy++) {
      ImageMaker.copyScrambled(file, bytes, copy * copyBytes());
    }
    // Otherwise Linux would write the file during the measurement.
    Directories.syncAll(file);
  }

  private void script(String step, long number) throws IOException, InterruptedException {
    Programs.script(
        DebianVersion.class,
        "create-large-disk.sh",
        parts,
        List.of(step, String.valueOf(number), file.toString()),
        TIMEOUT);
  }

  /**
   * Converts the current version to a qcow2 file, as a builder would deliver it, and returns that
   * file.
   */
  public Path toQcow2() throws IOException, InterruptedException {
    Path qcow2 = qcow2();
    Programs.run(
        file.resolveSibling(""),
        List.of(
            "qemu-img", "convert", "-f", "raw", "-O", "qcow2", file.toString(), qcow2.toString()),
        TIMEOUT);
    Directories.syncAll(qcow2);
    return qcow2;
  }

  /** Returns the file of the last {@link #toQcow2}. */
  public Path qcow2() {
    return file.resolveSibling("disk.qcow2");
  }
}
