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
  private static final int SILENT_TRIES = 3;

  /**
   * How long cached blocks are served after an agent's last response. It bounds how long reads
   * continue after the region's Vault token is revoked: agents notice that within a minute, so the
   * total stays below two minutes.
   */
  private static final long CACHE_TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(45);

  private record AgentSession(
      AgentClient agent, AgentTransferPermit.OfferedDisk disk, BlockReadSession session) {}

  private final ImageReadLease image;
  private final int number;
  private final BlockCache cache;
  private final Lock opening = new ReentrantLock();
  private final Lock routing = new ReentrantLock();
  private final AtomicReference<@Nullable AgentSession> route = new AtomicReference<>();
  private volatile long answeredAtNanos = System.nanoTime();
  private volatile Optional<DiskHashes> hashes = Optional.empty();
  private volatile Optional<RemoteDisk> disk = Optional.empty();

  AgentBlockSource(ImageReadLease image, int number, BlockCache cache) {
    this.image = image;
    this.number = number;
    this.cache = cache;
  }

  /**
   * Returns the digest that each block is checked against. Waits during an outage, and throws if
   * access is refused.
   */
  DiskDigest digest() throws FailureException, InterruptedException {
    for (int tries = 1; ; tries++) {
      awaitPermission();
      try {
        return open().digest();
      } catch (IOException e) {
        recover(e, tries);
      }
    }
  }

  /**
   * Returns the random-access disk. {@link #digest} must have been called first, because it loads
   * the disk's segment list.
   */
  synchronized RemoteDisk disk() {
    if (disk.isEmpty()) {
      DiskHashes list = hashes.orElseThrow();
      disk = Optional.of(new RemoteDisk(list.geometry(), list.dataBlocks(), this, cache));
    }
    return disk.orElseThrow();
  }

  private DiskHashes open() throws IOException, InterruptedException {
    opening.lockInterruptibly();
    try {
      if (hashes.isEmpty()) {
        use(way -> hashes = Optional.of(way.agent().hashes(way.disk())));
      }
      return hashes.orElseThrow();
    } finally {
      opening.unlock();
    }
  }

  @Override
  public void awaitPermission() throws FailureException, InterruptedException {
    try {
      var unused = image.await();
    } catch (FailureException e) {
      disk.ifPresent(RemoteDisk::forget);
      throw e;
    }
    if (disk.isPresent() && System.nanoTime() - answeredAtNanos > CACHE_TRUSTED_NANOS) {
      confirmCache();
    }
  }

  /** Checks that an agent can still serve the disk, and drops the disk's cached blocks if not. */
  private void confirmCache() throws InterruptedException {
    try {
      use(way -> way.agent().hashes(way.disk()));
    } catch (IOException e) {
      disk.ifPresent(RemoteDisk::forget);
      answeredAtNanos = System.nanoTime();
    }
  }

  @Override
  public void fetch(BlockSet blocks, SegmentWriter writer)
      throws IOException, InterruptedException {
    use(way -> way.session().read(hashes.orElseThrow(), blocks, writer));
  }

  private interface SessionAction {
    void on(AgentSession way) throws IOException, InterruptedException;
  }

  private void use(SessionAction work) throws IOException, InterruptedException {
    AgentSession way = route();
    try {
      work.on(way);
      answeredAtNanos = System.nanoTime();
      image.agentAnswers();
    } catch (CorruptDataException e) {
      image.offers().reject(way.disk().snapshotId(), e);
      // Close this session, so that the retry reads another copy of the corrupt snapshot.
      leave(way);

      throw new IOException(e.getMessage(), e);
    } catch (AgentBusyException | TransferRefusedException e) {
      throw e;
    } catch (IOException e) {
      leave(way);
      throw e;
    }
  }

  private void leave(AgentSession way) {
    route.compareAndSet(way, null);
    way.session().close();
  }

  private AgentSession route() throws IOException, InterruptedException {
    routing.lockInterruptibly();
    try {
      DownloadJson offer = image.await();
      SnapshotId wanted = offer.disks().get(number).snapshotId();
      AgentSession way = route.get();
      if (way == null || !way.disk().snapshotId().equals(wanted)) {
        closeRoute();
        way = connect(offer);
        route.set(way);
      }
      return way;
    } catch (FailureException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      routing.unlock();
    }
  }

  private AgentSession connect(DownloadJson answer) throws IOException, InterruptedException {
    AgentTransferPermit offer = image.offers().offer(answer);
    AgentClient agent = new AgentClient(offer);
    AgentTransferPermit.OfferedDisk offered = offer.disks().get(number);
    try {
      return new AgentSession(
          agent, offered, agent.read(offered, AgentTransferPermit.transferOf(answer.transfer())));
    } catch (IOException e) {
      throw new IOException(
          "cannot use the agent at %s: %s".formatted(answer.endpoint(), e.getMessage()), e);
    }
  }

  @Override
  public void recover(IOException problem, int tries)
      throws FailureException, InterruptedException {
    // Request read permission again: access may have been revoked, or a repair may have replaced
    // the snapshot.
    image.invalidate();
    awaitPermission();
    if (problem instanceof TransferRefusedException && tries > 1) {
      image.warn("a read failed: " + problem.getMessage());
      throw new FailureException(
          FailureCode.SOURCE_CORRUPT, String.valueOf(problem.getMessage()), problem);
    }
    if (tries > SILENT_TRIES) {
      image.agentFails(problem);
    }
    if (tries > 1) {
      TimeUnit.NANOSECONDS.sleep(
          Backoff.CONNECTION.withJitter(tries - 1, ThreadLocalRandom.current()).toNanos());
    }
  }

  private void closeRoute() {
    AgentSession old = route.getAndSet(null);
    if (old != null) {
      old.session().close();
    }
  }

  @Override
  public void close() {
    disk.ifPresent(RemoteDisk::close);
    closeRoute();
  }
}
