package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.blocks.transfer.UploadPatchSender;
import io.sealift.client.disk.LocalFileException;
import io.sealift.model.FailureException;
import io.sealift.protocol.api.TransferApi.UploadComplete;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Uploads an image's disks to an agent of the target region, skipping segments that were already
 * uploaded. A resumed upload cannot mix in data of a changed file, because the import job fixes
 * each disk's digest in advance.
 */
public final class ImageUpload {
  /**
   * The heap budget for indexing the older versions against which patches are computed. The patch
   * buffers have a separate budget of the same size.
   */
  private static final long PATCH_MEMORY_BYTES = Runtime.getRuntime().maxMemory() / 4;

  private final List<HashedDisk> disks;
  private final int connections;
  private final Duration timeout;
  private final TransferMode transfer;
  private final AtomicLong bytesSent = new AtomicLong();

  /**
   * The total size of the segments that the agent has stored completely, for the progress display.
   */
  private final AtomicLong completedBytes = new AtomicLong();

  /**
   * For each unfinished segment, the bytes that the agent has written. The counts are kept across
   * retries.
   */
  private final Map<SegmentTransferRunner.SegmentRef, AtomicLong> inFlightBytes =
      new ConcurrentHashMap<>();

  /** The segments that this upload has sent. The coordinator learns of them a little later. */
  private final Set<SegmentTransferRunner.SegmentRef> storedSegments =
      ConcurrentHashMap.newKeySet();

  /**
   * Creates an upload of these disks, in the order of the import request.
   *
   * @param transfer selects between sending whole blocks and a patch
   */
  public ImageUpload(
      List<HashedDisk> disks, int connections, Duration timeout, TransferMode transfer) {
    this.disks = List.copyOf(disks);
    this.connections = connections;
    this.timeout = timeout;
    this.transfer = transfer;
  }

  /**
   * Uploads the disks, and returns once the coordinator has recorded every non-empty segment.
   *
   * @throws LocalFileException if a disk cannot be read, or has changed
   * @throws RegionFullException if the region's store is full
   * @throws TransferRefusedException if the agent refuses a segment permanently
   */
  public UploadComplete run(AgentTransferPermit.Source permitSource, TransferProgress progress)
      throws IOException, InterruptedException {
    AgentTransferPermit permit = permitSource.fetch();
    List<SegmentTransferRunner.SegmentRef> unconfirmedSegments = findMissingSegments(permit);
    linkEqualSegments(permit);
    List<SegmentTransferRunner.SegmentRef> missingSegments =
        unconfirmedSegments.stream()
            .filter(segmentRef -> !storedSegments.contains(segmentRef))
            .toList();
    long totalBytes = disks.stream().mapToLong(disk -> disk.hashes().dataBytes()).sum();
    inFlightBytes.keySet().retainAll(missingSegments);
    completedBytes.set(totalBytes - missingSegments.stream().mapToLong(this::segmentBytes).sum());
    PatchBufferPool pool = new PatchBufferPool(SystemRuntime.INSTANCE, PATCH_MEMORY_BYTES);
    List<UploadPatchSender> patchSenders = new ArrayList<>();
    for (HashedDisk disk : disks) {
      patchSenders.add(
          disk.newPatchSender(
              permit.disks().get(patchSenders.size()).snapshotId(),
              pool,
              PATCH_MEMORY_BYTES / disks.size()));
    }
    try {
      new SegmentTransferRunner(permit, permitSource, connections, timeout)
          .run(
              missingSegments,
              (agent, offeredDisk, segmentRef) ->
                  send(agent, offeredDisk, segmentRef, patchSenders.get(segmentRef.disk())),
              () -> reportProgress(progress, totalBytes),
              progress::retrying);
    } finally {
      patchSenders.forEach(UploadPatchSender::close);
    }
    awaitConfirmation(permitSource);
    List<UploadedDisk> uploaded = new ArrayList<>();
    for (HashedDisk disk : disks) {
      disk.file().requireIntact();
      uploaded.add(
          new UploadedDisk(
              permit.disks().get(uploaded.size()).snapshotId(),
              disk.hashes().dataBlocks().stream().map(BlockSet::segment).toList()));
    }
    return new UploadComplete(uploaded);
  }

  /** Has the agent link the segments that equal the older version's, unless uploads have begun. */
  private void linkEqualSegments(AgentTransferPermit permit) throws InterruptedException {
    for (int disk = 0; disk < disks.size() && transfer != TransferMode.FULL; disk++) {
      AgentTransferPermit.OfferedDisk offered = permit.disks().get(disk);
      DiskHashes hashes = disks.get(disk).hashes();
      if (!offered.hasBase() || !offered.uploaded().isEmpty()) {
        continue;
      }
      try {
        BitSet linked = new AgentClient(permit).link(offered, hashes, transfer);
        for (BlockSet blocks : hashes.dataBlocks()) {
          if (linked.get(blocks.segment())) {
            storedSegments.add(
                new SegmentTransferRunner.SegmentRef(disk, blocks.segment(), blocks.bytes()));
          }
        }
      } catch (IOException | FailureException e) {
        // The upload of an equal segment links it, too. Uploads retry, and report a lasting fault.
        return;
      }
    }
  }

  private void awaitConfirmation(AgentTransferPermit.Source permitSource)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL);
    while (!findMissingSegments(permitSource.fetch()).isEmpty()) {
      if (System.nanoTime() > deadline) {
        throw new IOException("the agent has not confirmed the last segments to the coordinator");
      }
      retries.pause();
    }
  }

  /** Returns the non-empty segments that the coordinator has not yet recorded as uploaded. */
  private List<SegmentTransferRunner.SegmentRef> findMissingSegments(AgentTransferPermit permit)
      throws IOException {
    if (!permit.disks().stream()
        .map(AgentTransferPermit.OfferedDisk::geometry)
        .toList()
        .equals(disks.stream().map(disk -> disk.hashes().geometry()).toList())) {
      throw new IOException("the coordinator expects other disks");
    }
    List<SegmentTransferRunner.SegmentRef> missingSegments = new ArrayList<>();
    for (int disk = 0; disk < disks.size(); disk++) {
      for (BlockSet blocks : disks.get(disk).hashes().dataBlocks()) {
        if (!permit.disks().get(disk).uploaded().contains(blocks.segment())) {
          missingSegments.add(
              new SegmentTransferRunner.SegmentRef(disk, blocks.segment(), blocks.bytes()));
        }
      }
    }
    return missingSegments;
  }

  private long segmentBytes(SegmentTransferRunner.SegmentRef segmentRef) {
    return disks.get(segmentRef.disk()).hashes().dataBlocks(segmentRef.segment()).bytes();
  }

  private long reportProgress(TransferProgress progress, long totalBytes) {
    long bytes;
    synchronized (inFlightBytes) {
      bytes =
          completedBytes.get() + inFlightBytes.values().stream().mapToLong(AtomicLong::get).sum();
    }
    progress.report(Math.min(totalBytes, bytes), totalBytes);
    return bytes;
  }

  /**
   * Returns the number of bytes sent over the network for blocks, including interrupted attempts.
   */
  public long sentBytes() {
    return bytesSent.get();
  }

  private void send(
      AgentClient agent,
      AgentTransferPermit.OfferedDisk offeredDisk,
      SegmentTransferRunner.SegmentRef segmentRef,
      UploadPatchSender patchSender)
      throws IOException, InterruptedException, FailureException {
    HashedDisk disk = disks.get(segmentRef.disk());
    disk.file().requireIntact();
    AtomicLong written = inFlightBytes.computeIfAbsent(segmentRef, key -> new AtomicLong());
    try {
      agent.upload(
          offeredDisk,
          disk.sender(segmentRef.segment(), patchSender),
          transfer,
          bytesSent::addAndGet,
          bytes -> written.accumulateAndGet(Math.min(bytes, segmentBytes(segmentRef)), Math::max));
    } catch (IOException | FailureException e) {
      // If the local file has changed, report that instead, because it is the likely cause.
      disk.file().requireIntact();
      if (e instanceof CorruptDataException) {
        var _ = disk.rehash(segmentRef.segment());
      }
      throw e;
    }
    storedSegments.add(segmentRef);
    synchronized (inFlightBytes) {
      inFlightBytes.remove(segmentRef);
      completedBytes.addAndGet(segmentBytes(segmentRef));
    }
  }
}
