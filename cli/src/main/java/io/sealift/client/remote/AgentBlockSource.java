package io.sealift.client.remote;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.client.transfer.AgentBusyException;
import io.sealift.client.transfer.AgentClient;
import io.sealift.client.transfer.AgentTransferPermit;
import io.sealift.client.transfer.BlockReadSession;
import io.sealift.client.transfer.CorruptDataException;
import io.sealift.client.transfer.TransferRefusedException;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.runtime.schedule.Backoff;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the blocks of one disk from the agent that currently serves its image. Fails over to
 * another agent or snapshot when needed. Safe for use by many threads.
 */
final class AgentBlockSource implements BlockSource, AutoCloseable {
  /**
   * The number of failed attempts tolerated before warning the user. An expired ticket or an agent
   * restart normally causes a few.
   */
  private static final int SILENT_ATTEMPTS = 3;

  /**
   * How long cached blocks are served after an agent's last response. It bounds how long reads
   * continue after the region's Vault token is revoked: agents notice that within a minute, so the
   * total stays below two minutes.
   */
  private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(45);

  private record AgentSession(
      AgentClient agent, AgentTransferPermit.OfferedDisk disk, BlockReadSession readSession) {}

  private final ImageReadLease lease;
  private final int diskIndex;
  private final BlockCache cache;
  private final Lock hashesLock = new ReentrantLock();
  private final Lock sessionLock = new ReentrantLock();
  private final AtomicReference<@Nullable AgentSession> currentSession = new AtomicReference<>();
  private volatile long lastResponseNanos = System.nanoTime();
  private volatile Optional<DiskHashes> hashes = Optional.empty();
  private volatile Optional<RemoteDisk> disk = Optional.empty();

  AgentBlockSource(ImageReadLease lease, int diskIndex, BlockCache cache) {
    this.lease = lease;
    this.diskIndex = diskIndex;
    this.cache = cache;
  }

  /**
   * Returns the digest that each block is checked against. Waits during an outage, and throws if
   * access is refused.
   */
  DiskDigest digest() throws FailureException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      awaitPermission();
      try {
        return loadHashes().digest();
      } catch (IOException e) {
        recover(e, attempt);
      }
    }
  }

  /**
   * Returns the random-access disk. {@link #digest} must have been called first, because it loads
   * the disk's segment list.
   */
  synchronized RemoteDisk disk() {
    if (disk.isEmpty()) {
      DiskHashes diskHashes = hashes.orElseThrow();
      disk =
          Optional.of(new RemoteDisk(diskHashes.geometry(), diskHashes.dataBlocks(), this, cache));
    }
    return disk.orElseThrow();
  }

  private DiskHashes loadHashes() throws IOException, InterruptedException {
    hashesLock.lockInterruptibly();
    try {
      if (hashes.isEmpty()) {
        withSession(session -> hashes = Optional.of(session.agent().hashes(session.disk())));
      }
      return hashes.orElseThrow();
    } finally {
      hashesLock.unlock();
    }
  }

  @Override
  public void awaitPermission() throws FailureException, InterruptedException {
    try {
      var _ = lease.await();
    } catch (FailureException e) {
      disk.ifPresent(RemoteDisk::invalidateCache);
      throw e;
    }
    if (disk.isPresent() && System.nanoTime() - lastResponseNanos > CACHE_TTL_NANOS) {
      revalidateCache();
    }
  }

  /** Checks that an agent can still serve the disk, and drops the disk's cached blocks if not. */
  private void revalidateCache() throws InterruptedException {
    try {
      withSession(session -> session.agent().hashes(session.disk()));
    } catch (IOException e) {
      disk.ifPresent(RemoteDisk::invalidateCache);
      lastResponseNanos = System.nanoTime();
    }
  }

  @Override
  public void fetch(BlockSet blocks, SegmentWriter writer)
      throws IOException, InterruptedException {
    withSession(session -> session.readSession().read(hashes.orElseThrow(), blocks, writer));
  }

  private interface SessionAction {
    void run(AgentSession session) throws IOException, InterruptedException;
  }

  private void withSession(SessionAction action) throws IOException, InterruptedException {
    AgentSession session = ensureSession();
    try {
      action.run(session);
      lastResponseNanos = System.nanoTime();
      lease.onAgentResponse();
    } catch (CorruptDataException e) {
      lease.sourceSelector().reject(session.disk().snapshotId(), e);
      // Close this session, so that the retry reads another copy of the corrupt snapshot.
      discardSession(session);

      throw new IOException(e.getMessage(), e);
    } catch (AgentBusyException | TransferRefusedException e) {
      throw e;
    } catch (IOException e) {
      discardSession(session);
      throw e;
    }
  }

  private void discardSession(AgentSession session) {
    currentSession.compareAndSet(session, null);
    session.readSession().close();
  }

  private AgentSession ensureSession() throws IOException, InterruptedException {
    sessionLock.lockInterruptibly();
    try {
      DownloadJson offer = lease.await();
      SnapshotId snapshotId = offer.disks().get(diskIndex).snapshotId();
      AgentSession session = currentSession.get();
      if (session == null || !session.disk().snapshotId().equals(snapshotId)) {
        closeSession();
        session = connect(offer);
        currentSession.set(session);
      }
      return session;
    } catch (FailureException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      sessionLock.unlock();
    }
  }

  private AgentSession connect(DownloadJson offer) throws IOException, InterruptedException {
    AgentTransferPermit permit = lease.sourceSelector().toPermit(offer);
    AgentClient agent = new AgentClient(permit);
    AgentTransferPermit.OfferedDisk offeredDisk = permit.disks().get(diskIndex);
    try {
      return new AgentSession(
          agent,
          offeredDisk,
          agent.openReadSession(
              offeredDisk, AgentTransferPermit.parseTransferMode(offer.transfer())));
    } catch (IOException e) {
      throw new IOException(
          "cannot use the agent at %s: %s".formatted(offer.endpoint(), e.getMessage()), e);
    }
  }

  @Override
  public void recover(IOException failure, int attempt)
      throws FailureException, InterruptedException {
    // Request read permission again: access may have been revoked, or a repair may have replaced
    // the snapshot.
    lease.invalidate();
    awaitPermission();
    if (failure instanceof TransferRefusedException && attempt > 1) {
      lease.warn("a read failed: " + failure.getMessage());
      throw new FailureException(
          FailureCode.SOURCE_CORRUPT, String.valueOf(failure.getMessage()), failure);
    }
    if (attempt > SILENT_ATTEMPTS) {
      lease.onAgentFailure(failure);
    }
    if (attempt > 1) {
      TimeUnit.NANOSECONDS.sleep(
          Backoff.CONNECTION.withJitter(attempt - 1, ThreadLocalRandom.current()).toNanos());
    }
  }

  private void closeSession() {
    AgentSession previous = currentSession.getAndSet(null);
    if (previous != null) {
      previous.readSession().close();
    }
  }

  @Override
  public void close() {
    disk.ifPresent(RemoteDisk::close);
    closeSession();
  }
}
