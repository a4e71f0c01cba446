package io.sealift.system.simulation.network;

import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A disk with faults, below the real store. The files are real, but their times are virtual,
 * listings are sorted, and the free space is a fixed number. A sync does nothing, so there are no
 * power cuts.
 *
 * <p>Faults take the real path of a file, and affect all its hard links.
 */
public final class SimulatedDisk {
  static final long TOTAL_BYTES = 100L << 30;
  private static final Duration LONGEST_CALL = Duration.ofMillis(2);

  /** The kinds of call that different faults affect. */
  enum Access {
    LOOK_UP,
    READ,
    CHANGE,
    GROW
  }

  final SaltCheck salts;
  private final Simulation simulation;
  private final Map<SimulatedProcess, DiskMount> mounts = new HashMap<>();
  private Predicate<Path> hanging = file -> false;
  private Predicate<Path> unreadable = file -> false;
  private long freeBytes = TOTAL_BYTES / 2;
  private boolean isReadOnly;
  private boolean isHung;
  private boolean hasRotted;
  private long lastFaultNanos = -1;

  public SimulatedDisk(Simulation simulation) {
    this.simulation = simulation;
    this.salts = new SaltCheck(simulation);
  }

  /** Returns the path under which the process uses a real file or directory. */
  public Path mount(SimulatedProcess process, Path real) {
    return mounts.computeIfAbsent(process, user -> new DiskMount(this, user)).path(real);
  }

  /** Closes the files and the locks of a process that has ended, as the kernel does. */
  public void release(SimulatedProcess process) {
    Optional.ofNullable(mounts.remove(process)).ifPresent(DiskMount::release);
  }

  public void setFull(boolean isFull) {
    setFreeBytes(isFull ? 0 : TOTAL_BYTES / 2);
  }

  /** Sets the space that the disk reports. Writes fail only at zero. */
  public void setFreeBytes(long bytes) {
    freeBytes = bytes;
  }

  public void setReadOnly(boolean refusesWrites) {
    isReadOnly = refusesWrites;
  }

  /** Stops all calls, as a lost NFS server does. */
  public void setHung(boolean isStopped) {
    isHung = isStopped;
  }

  /** Stops the reads of this segment file, while the rest of the disk works. */
  public void hang(Path file) {
    hanging = linksOf(file);
  }

  /** Lets the reads of this segment file fail with an I/O error. */
  public void failReads(Path file) {
    unreadable = linksOf(file);
  }

  /** A link keeps the file's name, which is unique. An inode's number could be used again. */
  private static Predicate<Path> linksOf(Path file) {
    return other -> Objects.equals(other.getFileName(), file.getFileName());
  }

  /** Ends all faults. Bytes that have rotted stay wrong. */
  public void heal() {
    hanging = file -> false;
    unreadable = file -> false;
    setFull(false);
    isHung = false;
    isReadOnly = false;
  }

  /** Changes the byte in the middle of a file, but not the file's time. */
  public void rot(Path real) throws IOException {
    rot(real, (int) Files.size(real) / 2);
  }

  public void rot(Path real, int position) throws IOException {
    hasRotted = true;
    FileTime time = Files.getLastModifiedTime(real);
    byte[] bytes = Files.readAllBytes(real);
    bytes[position]++;
    Files.write(real, bytes);
    Files.setLastModifiedTime(real, time);
  }

  /**
   * Whether a fault has affected a call since this time of {@link Simulation#elapsedNanos}. Rot
   * never ends.
   */
  public boolean hasFailedSince(long nanos) {
    return hasRotted || lastFaultNanos >= nanos;
  }

  private IOException fault(Path real, String reason) {
    lastFaultNanos = simulation.elapsedNanos();
    return new FileSystemException(real.toString(), null, reason);
  }

  long freeBytes() {
    if (freeBytes < TOTAL_BYTES / 2) {
      lastFaultNanos = simulation.elapsedNanos();
    }
    return freeBytes;
  }

  /**
   * Lets other threads run before a call, and applies the faults. An interrupt does not end a hang.
   */
  void before(Access access, Path real) throws IOException {
    if (simulation.currentProcess().isPresent()) {
      if (access != Access.LOOK_UP && real.toString().contains("/snapshots/")) {
        simulation.run(simulation.between(Duration.ZERO, LONGEST_CALL));
      }
      while (hangs(access, real)) {
        lastFaultNanos = simulation.elapsedNanos();
        simulation.run(Duration.ofSeconds(1));
      }
    }
    if (access == Access.READ && unreadable.test(real)) {
      throw fault(real, "Input/output error");
    }
    if (isReadOnly && (access == Access.CHANGE || access == Access.GROW)) {
      throw fault(real, "Read-only file system");
    }
    if (freeBytes == 0 && access == Access.GROW) {
      throw fault(real, "No space left on device");
    }
  }

  private boolean hangs(Access access, Path real) {
    // An agent saves its own state while it holds monitors, and a simulated thread must not wait
    // then.
    return (isHung && !real.toString().contains("/agents"))
        || (access == Access.READ && hanging.test(real));
  }
}
