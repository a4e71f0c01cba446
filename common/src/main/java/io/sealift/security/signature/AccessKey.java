package io.sealift.security.signature;

import io.sealift.model.IdSource;

/** An account's access key with its secret. {@link #toString} does not contain the secret. */
public record AccessKey(String id, String secret) {
  public static AccessKey random(IdSource ids) {
    // The secret consists of two ids, so it has about 206 random bits.
    return new AccessKey("ak-" + ids.next(), ids.next() + ids.next());
  }

  @Override
  public String toString() {
    return "AccessKey[" + id + "]";
  }
}
