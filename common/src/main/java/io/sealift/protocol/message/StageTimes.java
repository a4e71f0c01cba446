package io.sealift.protocol.message;

import java.util.Map;

/**
 * How long each stage of an attempt to copy a segment took, in milliseconds. Attempts run in
 * parallel, so their sum can be longer than the copy.
 *
 * @param keyServiceMillis waiting for the region's key service to wrap or unwrap a data key
 * @param turnMillis waiting for other attempts, because an agent limits its concurrent transfers
 * @param limitMillis waiting because of the rate limit
 * @param sourceMillis waiting until the source had read the first bytes
 * @param networkMillis receiving blocks, as fast as the source reads them
 * @param compareMillis checking blocks against the digest, and looking for equal data in the older
 *     version
 * @param openMillis decrypting blocks of the source
 * @param sealMillis compressing and encrypting blocks
 * @param writeMillis writing sealed blocks
 * @param syncMillis making the file durable
 */
public record StageTimes(
    long keyServiceMillis,
    long turnMillis,
    long limitMillis,
    long sourceMillis,
    long networkMillis,
    long compareMillis,
    long openMillis,
    long sealMillis,
    long writeMillis,
    long syncMillis) {
  public static final StageTimes NONE = new StageTimes(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  public StageTimes plus(StageTimes other) {
    return new StageTimes(
        keyServiceMillis + other.keyServiceMillis,
        turnMillis + other.turnMillis,
        limitMillis + other.limitMillis,
        sourceMillis + other.sourceMillis,
        networkMillis + other.networkMillis,
        compareMillis + other.compareMillis,
        openMillis + other.openMillis,
        sealMillis + other.sealMillis,
        writeMillis + other.writeMillis,
        syncMillis + other.syncMillis);
  }

  /**
   * Returns the milliseconds of each stage, keyed by the stage's name in metrics, such as {@code
   * key-service} or {@code network}.
   */
  public Map<String, Long> byStage() {
    return Map.of(
        "key-service", keyServiceMillis,
        "turn", turnMillis,
        "limit", limitMillis,
        "source", sourceMillis,
        "network", networkMillis,
        "compare", compareMillis,
        "open", openMillis,
        "seal", sealMillis,
        "write", writeMillis,
        "sync", syncMillis);
  }
}
