package io.sealift.coordinator.decision.batch;

import io.sealift.model.AccountId;
import io.sealift.model.RequestToken;
import io.sealift.protocol.api.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A copy request from Kafka that was refused.
 *
 * @param account the account that signed the request, if the signature is valid
 * @param token the token of the request, if it is valid
 */
public record RefusedRequest(
    RecordPosition sent,
    Optional<AccountId> account,
    Optional<RequestToken> token,
    Refusal refusal) {
  /**
   * The position and key of the request on Kafka. The producer knows them, and finds the event
   * about its request with them.
   */
  public record RecordPosition(int partition, long offset, Optional<String> keySha256) {
    /** Returns the fields that identify the request in the event that answers it. */
    public Map<String, Object> data() {
      Map<String, Object> data = new HashMap<>(Map.of("partition", partition, "offset", offset));
      keySha256.ifPresent(hash -> data.put("keySha256", hash));
      return data;
    }
  }
}
