package io.sealift.protocol.message;

import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;

/**
 * A coordinator's request to test a key as a copy would use it: the body of {@code POST
 * /v1/key-trials}. The agent wraps a data key, unwraps it and drops it.
 *
 * @param account must own the key, unless it is one of the region's own keys
 */
public record KeyTestRequest(AccountId account, KeyReference key) {
  public static final String PATH = "/v1/key-trials";
}
