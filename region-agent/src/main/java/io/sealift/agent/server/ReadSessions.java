package io.sealift.agent.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.agent.server.PendingTransferRegistry.AnnouncedTransfer;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.runtime.schedule.Time;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Keeps the read sessions that clients have opened at the control port, and authenticates their
 * requests. A session allows any number of block reads from one snapshot, and holds no thread or
 * data key. If it expires or is evicted, its client opens a new one. Safe for use by many threads.
 */
final class ReadSessions {
  private static final int MAX_SESSIONS = 2048;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

  /**
   * The size of the anti-replay window: how far out of order request numbers may arrive over
   * parallel connections.
   */
  private static final int REPLAY_WINDOW = 256;

  /**
   * A read session with its replay protection: {@code used[n % WINDOW]} holds the highest request
   * number {@code n} seen for that index.
   */
  private record Session(AnnouncedTransfer transfer, AtomicLongArray highestNumbers) {}

  private final Cache<String, Session> sessions;

  ReadSessions(Time time) {
    this.sessions =
        Caffeine.newBuilder()
            .ticker(time::nanoTime)
            .maximumSize(MAX_SESSIONS)
            .expireAfterAccess(IDLE_TIMEOUT)
            .executor(Runnable::run)
            .build();
  }

  void add(String id, AnnouncedTransfer transfer) {
    sessions.put(id, new Session(transfer, new AtomicLongArray(REPLAY_WINDOW)));
  }

  /**
   * Returns the request's session. Empty if it is unknown, or the request is forged or replayed.
   */
  Optional<AnnouncedTransfer> authenticate(BlockReadRequest request, String authorization) {
    Session session = sessions.getIfPresent(request.sessionId());
    if (session == null
        || !MessageDigest.isEqual(
            request.authorization(session.transfer().key()).getBytes(US_ASCII),
            authorization.getBytes(US_ASCII))) {
      return Optional.empty();
    }
    long previousHighest =
        session
            .highestNumbers()
            .getAndAccumulate(
                (int) (request.number() % REPLAY_WINDOW), request.number(), Math::max);
    return previousHighest < request.number() ? Optional.of(session.transfer()) : Optional.empty();
  }
}
