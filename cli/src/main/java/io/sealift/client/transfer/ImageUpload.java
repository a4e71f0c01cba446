package io.sealift.client.transfer;

import io.sealift.blocks.disk.BlockSet;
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
  private static final long PATCH_BYTES = Runtime.getRuntime().maxMemory() / 4;

  private final List<HashedDisk> disks;
  private final int connections;
  private final Duration timeout;
  private final TransferMode transfer;
  private final AtomicLong sent = new AtomicLong();

  /**
   * The total size of the segments that the agent has stored completely, for the progress display.
   */
  private final AtomicLong done = new AtomicLong();

  /**
   * For each unfinished segment, the bytes that the agent has written. The counts are kept across
   * retries.
   */
  private final Map<SegmentTransferRunner.SegmentRef, AtomicLong> moving =
      new ConcurrentHashMap<>();

  /** The segments that this upload has sent. The coordinator learns of them a little later. */
  private final Set<SegmentTransferRunner.SegmentRef> stored = ConcurrentHashMap.newKeySet();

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
  public UploadComplete run(AgentTransferPermit.Source offers, TransferProgress progress)
      throws IOException, InterruptedException {
    AgentTransferPermit offer = offers.fetch();
    List<SegmentTransferRunner.SegmentRef> open =
        missing(offer).stream().filter(piece -> !stored.contains(piece)).toList();
    long total = disks.stream().mapToLong(disk -> disk.hashes().dataBytes()).sum();
    moving.keySet().retainAll(open);
    done.set(total - open.stream().mapToLong(this::bytes).sum());
    PatchBufferPool pool = new PatchBufferPool(SystemRuntime.INSTANCE, PATCH_BYTES);
    List<UploadPatchSender> patches = new ArrayList<>();
    for (HashedDisk disk : disks) {
      patches.add(
          disk.patch(
              offer.disks().get(patches.size()).snapshotId(), pool, PATCH_BYTES / disks.size()));
    }
    try {
      new SegmentTransferRunner(offer, offers, connections, timeout)
          .run(
              open,
              (agent, offered, piece) -> send(agent, offered, piece, patches.get(piece.disk())),
              () -> report(progress, total),
              progress::retrying);
    } finally {
      patches.forEach(UploadPatchSender::close);
    }
    awaitConfirmation(offers);
    List<UploadedDisk> uploaded = new ArrayList<>();
    for (HashedDisk disk : disks) {
      disk.file().requireIntact();
      uploaded.add(
          new UploadedDisk(
              offer.disks().get(uploaded.size()).snapshotId(),
              disk.hashes().dataBlocks().stream().map(BlockSet::segment).toList()));
    }
    return new UploadComplete(uploaded);
  }

  private void awaitConfirmation(AgentTransferPermit.Source offers)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.POLL);
    while (!missing(offers.fetch()).isEmpty()) {
      if (System.nanoTime() > deadline) {
        throw new IOException("the agent has not confirmed the last segments to the coordinator");
      }
      retries.pause();
    }
  }

  /** Returns the non-empty segments that the coordinator has not yet recorded as uploaded. */
  private List<SegmentTransferRunner.SegmentRef> missing(AgentTransferPermit offer)
      throws IOException {
    if (!offer.disks().stream()
        .map(AgentTransferPermit.OfferedDisk::geometry)
        .toList()
        .equals(disks.stream().map(disk -> disk.hashes().geometry()).toList())) {
      throw new IOException("the coordinator expects other disks");
    }
    List<SegmentTransferRunner.SegmentRef> open = new ArrayList<>();
    for (int disk = 0; disk < disks.size(); disk++) {
      for (BlockSet blocks : disks.get(disk).hashes().dataBlocks()) {
        if (!offer.disks().get(disk).uploaded().contains(blocks.segment())) {
          open.add(new SegmentTransferRunner.SegmentRef(disk, blocks.segment()));
        }
      }
    }
    return open;
  }

  private long bytes(SegmentTransferRunner.SegmentRef piece) {
    return disks.get(piece.disk()).hashes().dataBlocks(piece.segment()).bytes();
  }

  private long report(TransferProgress progress, long total) {
    long bytes;
    synchronized (moving) {
      bytes = done.get() + moving.values().stream().mapToLong(AtomicLong::get).sum();
    }
    progress.report(Math.min(total, bytes), total);
    return bytes;
  }

  /**
   * Returns the number of bytes sent over the network for blocks, including interrupted attempts.
   */
  public long sentBytes() {
    return sent.get();
  }

  private void send(
      AgentClient agent,
      AgentTransferPermit.OfferedDisk offered,
      SegmentTransferRunner.SegmentRef piece,
      UploadPatchSender patch)
      throws IOException, InterruptedException, FailureException {
    HashedDisk disk = disks.get(piece.disk());
    disk.file().requireIntact();
    AtomicLong written = moving.computeIfAbsent(piece, started -> new AtomicLong());
    try {
      agent.upload(
          offered,
          disk.sender(piece.segment(), patch),
          transfer,
          sent::addAndGet,
          bytes -> written.accumulateAndGet(Math.min(bytes, bytes(piece)), Math::max));
    } catch (IOException | FailureException e) {
      // If the local file has changed, report that instead, because it is the likely cause.
      disk.file().requireIntact();
      if (e instanceof CorruptDataException) {
        var unused = disk.readAgain(piece.segment());
      }
      throw e;
    }
    stored.add(piece);
    synchronized (moving) {
      moving.remove(piece);
      done.addAndGet(bytes(piece));
    }
  }
}
