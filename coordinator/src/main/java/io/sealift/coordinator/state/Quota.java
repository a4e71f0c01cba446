package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import java.util.Optional;

/** The most bytes that an account may store in a region. Without this record, there is no limit. */
public record Quota(AccountId account, RegionId region, long bytes) implements Entity {
  public static final String KIND = "quota/";

  @Override
  public String key() {
    return key(account, region);
  }

  public static String key(AccountId account, RegionId region) {
    return KIND + account + "/" + region;
  }

  public static Optional<Quota> of(EntityLookup state, AccountId account, RegionId region) {
    return state.find(Quota.class, key(account, region));
  }
}
