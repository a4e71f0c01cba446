package io.sealift.client.transfer;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.LocalFileException;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Replaces the disk on a block device so that no mix of two disks can boot. Until {@link #finish},
 * both ends of the disk are zeros on the device, and their content is only in memory. Reads return
 * that content, so an older version's ends can be reused. Threads may work on different ranges.
 */
final class DeviceOverwrite implements FileDisk.SparseFile {
  /** Covers the MBR, the GPT, the boot record of an ISO image, and file systems' superblocks. */
  private static final int HEAD_BYTES = 128 << 10;

  /** Covers a backup GPT, from which firmware can repair the first one. */
  private static final int TAIL_BYTES = 32 << 10;

  private static final int MAX_SECTOR_BYTES = 4096;
  private static final long ERASE_STEP_BYTES = 256 << 20;

  private final BlockDeviceWriter device;
  private final DiskFile content;
  private final HeldRange head;
  private final HeldRange tail;

  /** Bytes that belong at the offset {@code start}. */
  private record HeldRange(long start, ByteBuffer bytes) {
    long end() {
      return start + bytes.capacity();
    }

    /** Returns the part that lies between these offsets of the disk, which may be empty. */
    HeldRange within(long from, long to) {
      long first = Math.clamp(from, start, end());
      long last = Math.clamp(to, first, end());
      return new HeldRange(first, bytes.slice((int) (first - start), (int) (last - first)));
    }

    void copyOverlapFrom(HeldRange source) {
      within(source.start, source.end()).bytes.put(source.within(start, end()).bytes);
    }
  }

  /**
   * Erases the partition tables durably.
   *
   * @param content reads the device, and has the size of the new disk
   */
  DeviceOverwrite(BlockDeviceWriter device, DiskFile content) throws IOException {
    this.device = device;
    this.content = content;
    head = hold(0, Math.min(HEAD_BYTES, content.sizeBytes()));
    tail = hold(Math.max(head.end(), content.sizeBytes() - TAIL_BYTES), content.sizeBytes());
    device.erase(0, head.end());
    device.erase(tail.start(), tail.end());
    device.erase(Math.max(tail.end(), device.sizeBytes() - TAIL_BYTES), device.sizeBytes());
    device.sync();
  }

  private HeldRange hold(long start, long end) {
    byte[] bytes = new byte[(int) (end - start)];
    try {
      content.read(start, bytes, 0, bytes.length);
    } catch (FailureException e) {
      // These bytes are received instead, and writing them often repairs the sector.
      Arrays.fill(bytes, (byte) 0);
    }
    return new HeldRange(start, ByteBuffer.wrap(bytes));
  }

  @Override
  public long sizeBytes() {
    return content.sizeBytes();
  }

  @Override
  public void read(long position, byte[] target, int offset, int length) throws FailureException {
    content.read(position, target, offset, length);
    HeldRange result = new HeldRange(position, ByteBuffer.wrap(target).slice(offset, length));
    result.copyOverlapFrom(head);
    result.copyOverlapFrom(tail);
  }

  void update(ByteBuffer block, long position) throws LocalFileException {
    HeldRange update = new HeldRange(position, block.slice());
    head.copyOverlapFrom(update);
    tail.copyOverlapFrom(update);
    write(update.within(head.end(), tail.start()));
  }

  void erase(long start, long end) throws LocalFileException {
    for (HeldRange range : List.of(head, tail)) {
      ByteBuffer part = range.within(start, end).bytes();
      part.put(new byte[part.remaining()]);
    }
    device.erase(Math.max(start, head.end()), Math.min(end, tail.start()));
  }

  /** Erases the rest of a larger device, and then makes the disk bootable. */
  void finish(TransferProgress progress) throws IOException, InterruptedException {
    long deviceBytes = device.sizeBytes();
    for (long start = sizeBytes(); start < deviceBytes; ) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      // Only whole sectors can be freed, so the first step may just reach the next one.
      long step =
          start % MAX_SECTOR_BYTES == 0
              ? ERASE_STEP_BYTES
              : Math.floorMod(-start, MAX_SECTOR_BYTES);
      long end = Math.min(deviceBytes, start + step);
      device.erase(start, end);
      progress.report(end - sizeBytes(), deviceBytes - sizeBytes());
      start = end;
    }
    device.sync();
    write(tail.within(0, sizeBytes()));
    write(head.within(MAX_SECTOR_BYTES, head.end()));
    device.sync();
    write(head.within(0, MAX_SECTOR_BYTES));
    device.sync();
  }

  private void write(HeldRange range) throws LocalFileException {
    device.update(range.bytes(), range.start());
  }
}
