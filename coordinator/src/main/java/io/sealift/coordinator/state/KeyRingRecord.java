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
 * Records which key ring the agents of a region must use, and whether that ring is missing or
 * outdated.
 *
 * @param ringId empty until an agent reports a ring, and again after the ring was given up
 * @param givenUpAt when an administrator last declared the ring, or some of its keys, permanently
 *     lost
 * @param problem set while an agent lacks the ring, or some of its keys
 * @param storeKeys the keys that manifests in the store refer to, but that the journal and the ring
 *     lack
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

  public static KeyRingRecord of(EntityLookup state, RegionId region) {
    return state
        .find(KeyRingRecord.class, KIND + region)
        .orElseGet(() ->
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
