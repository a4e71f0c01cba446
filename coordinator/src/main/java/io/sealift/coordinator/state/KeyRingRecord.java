package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.AgentId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyRingCondition;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/**
 * The only key ring that the agents of a region may use.
 *
 * @param ringId empty until an agent reports a ring, and again after the ring was given up
 * @param givenUpAt when an administrator last gave up the ring, or some of its keys
 * @param problem set while an agent lacks the ring, or some of its keys
 * @param storeKeys the keys that only the store names
 */
@JsonTypeName("key-ring")
@RecordBuilder
public record KeyRingRecord(
    RegionId region,
    Optional<KeyRingId> ringId,
    Optional<Instant> givenUpAt,
    Optional<Problem> problem,
    MissingStoreKeys storeKeys)
    implements Entity, KeyRingRecordBuilder.With {
  public static final String KIND = "key-ring/";

  /**
   * A problem that one agent has reported.
   *
   * @param reason one line for administrators
   */
  public record Problem(KeyRingCondition condition, AgentId agentId, String reason) {}

  @Override
  public String key() {
    return KIND + region;
  }

  public static KeyRingRecord of(Entities state, RegionId region) {
    return state
        .find(KeyRingRecord.class, KIND + region)
        .orElseGet(
            () ->
                new KeyRingRecord(
                    region,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    MissingStoreKeys.NONE));
  }

  public KeyRingCondition condition() {
    return problem
        .map(Problem::condition)
        .orElse(
            storeKeys.needed().isEmpty() ? KeyRingCondition.IN_ORDER : KeyRingCondition.OUTDATED);
  }
}
