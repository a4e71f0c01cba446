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
    RecordPosition position,
    Optional<AccountId> account,
    Optional<RequestToken> token,
    Refusal refusal) {
  /**
   * The position and key hash of the request's Kafka record. The producer uses them to match the
   * response event to its request.
   *
   * @param accessKeyId the access key that has signed the record, if the signature is valid
   */
  public record RecordPosition(
      int partition, long offset, Optional<String> keySha256, Optional<String> accessKeyId) {
    /** The field of an answer that names the access key of its request. */
    public static final String ACCESS_KEY_ID = "accessKeyId";

    /** Creates the position of a record without a valid signature. */
    public RecordPosition(int partition, long offset, Optional<String> keySha256) {
      this(partition, offset, keySha256, Optional.empty());
    }

    /** Returns the fields that identify the request in the event that answers it. */
    public Map<String, Object> data() {
      Map<String, Object> data = new HashMap<>(Map.of("partition", partition, "offset", offset));
      keySha256.ifPresent(hash -> data.put("keySha256", hash));
      accessKeyId.ifPresent(id -> data.put(ACCESS_KEY_ID, id));
      return data;
    }
  }
}
