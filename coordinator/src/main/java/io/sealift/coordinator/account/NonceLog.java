package io.sealift.coordinator.account;

import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Tells all coordinators which nonces were accepted. Safe for use by many threads. */
public interface NonceLog {
  /** Announces a nonce to the other coordinators without waiting. */
  void announce(String accessKeyId, String nonce, Instant expires);

  /**
   * Publishes the nonce, and returns whether no coordinator has published it before. Fails with an
   * {@link io.sealift.coordinator.engine.EngineUnavailableException} if the log does not answer in
   * time.
   */
  CompletionStage<Boolean> claim(String accessKeyId, String nonce, Instant expires);
}
