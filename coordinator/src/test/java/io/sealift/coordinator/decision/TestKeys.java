package io.sealift.coordinator.decision;

import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import java.time.Instant;
import java.util.Optional;

/** Keys with one version and no automatic rotation. */
final class TestKeys {
  private TestKeys() {}

  static KeyDescription unrotated(
      KeyId id, RegionId region, Optional<AccountId> owner, KeyState state, Instant createdAt) {
    return new KeyDescription(
        id, region, owner, state, 1, "ours", createdAt, Optional.empty(), Optional.empty(), 0);
  }
}
