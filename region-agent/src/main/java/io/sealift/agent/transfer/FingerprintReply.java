package io.sealift.agent.transfer;

import io.sealift.blocks.patch.FingerprintExchange;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * A site's message to the source region in a {@link FingerprintExchange}. The source responds with
 * its next question, which is a request for more fingerprints.
 *
 * <pre>
 * reply = secret (32) ‖ SHA-256 of the question ‖ answer
 * </pre>
 *
 * @param secret the older version's secret, which keys the fingerprints and the patch's encryption
 * @param questionHash the hash of the answered question, or of an empty array if the site only asks
 *     for the question
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called.
public record FingerprintReply(byte[] secret, byte[] questionHash, byte[] answer) {
  /** The path prefix for replies, which is followed by the snapshot's id. */
  public static final String PATH_PREFIX = "/v1/surveys/";

  private static final int HASH_BYTES = 32;

  /**
   * The maximum size of the fingerprint data in one reply, so that the reply fits the control
   * port's limit for request bodies.
   */
  public static final int MAX_ANSWER_BYTES = (96 << 10) - 2 * HASH_BYTES;

  public static FingerprintReply to(byte[] question, byte[] answer, byte[] secret) {
    return new FingerprintReply(secret, Hashes.newSha256().digest(question), answer);
  }

  /**
   * Whether this reply is for the given question. It is stale if another attempt of the site has
   * answered first.
   */
  public boolean answers(byte[] question) {
    return MessageDigest.isEqual(questionHash, Hashes.newSha256().digest(question));
  }

  public byte[] encode() {
    return ByteBuffer.allocate(2 * HASH_BYTES + answer.length)
        .put(secret)
        .put(questionHash)
        .put(answer)
        .array();
  }

  /**
   * Reads the result of {@link #encode}.
   *
   * @throws MessageFormatException if the body is too short for the secret and the hash
   */
  public static FingerprintReply decode(byte[] body) throws MessageFormatException {
    if (body.length < 2 * HASH_BYTES) {
      throw new MessageFormatException("the reply is too short");
    }
    return new FingerprintReply(
        Arrays.copyOf(body, HASH_BYTES),
        Arrays.copyOfRange(body, HASH_BYTES, 2 * HASH_BYTES),
        Arrays.copyOfRange(body, 2 * HASH_BYTES, body.length));
  }
}
