package io.sealift.coordinator.alibaba.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.model.digest.Hashes;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;

/**
 * The position of an item in a list. The newest item is first, and items of the same age are sorted
 * by id.
 *
 * <p>A page token contains a position, not an item. So a client can continue a list even if items
 * were deleted in the meantime.
 *
 * <p>The token also contains a checksum over the position and the list. The checksum detects
 * altered tokens and tokens of other accounts or regions. It needs no secret, because a forged
 * token only selects a position in the caller's own list.
 */
public record PageToken(Instant at, String id) implements Comparable<PageToken> {
  private static final Comparator<PageToken> ORDER =
      Comparator.comparing(PageToken::at).reversed().thenComparing(PageToken::id);
  private static final int CHECKSUM_DIGITS = 16;

  // The maximum length of an encoded token. It has room for a resource id plus a tag key of 128
  // three-byte characters.
  private static final int MAX_TOKEN_LENGTH = 1024;

  @Override
  public int compareTo(PageToken other) {
    return ORDER.compare(this, other);
  }

  String encode(String scope) {
    String text = at + "/" + id;
    byte[] token = (checksum(scope, text) + text).getBytes(UTF_8);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
  }

  /**
   * Decodes a client's {@code NextToken}. Refuses a token that is malformed, or was issued for
   * another list than {@code scope}.
   */
  static PageToken decode(String scope, String token) {
    String decoded = decodeBase64(token);
    if (decoded.length() > CHECKSUM_DIGITS) {
      String text = decoded.substring(CHECKSUM_DIGITS);
      int slash = text.indexOf('/');
      if (slash > 0 && decoded.startsWith(checksum(scope, text))) {
        try {
          return new PageToken(Instant.parse(text.substring(0, slash)), text.substring(slash + 1));
        } catch (DateTimeException e) {
          throw RpcException.invalid("NextToken");
        }
      }
    }
    throw RpcException.invalid("NextToken");
  }

  private static String decodeBase64(String token) {
    if (token.length() > MAX_TOKEN_LENGTH) {
      throw RpcException.invalid("NextToken");
    }
    try {
      return new String(Base64.getUrlDecoder().decode(token), UTF_8);
    } catch (IllegalArgumentException e) {
      throw RpcException.invalid("NextToken");
    }
  }

  private static String checksum(String scope, String text) {
    return Hashes.sha256Hex((scope + "\n" + text).getBytes(UTF_8)).substring(0, CHECKSUM_DIGITS);
  }
}
