package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import java.util.Map;

/**
 * An alias of a customer key, unique in its account and region.
 *
 * @param name starts with {@code alias/}
 */
public record KeyAlias(RegionId region, AccountId account, String name, KeyId keyId)
    implements Entity {
  public static final String KIND = "key-alias/";

  /** The prefix of every alias name. The command line and the console hide it. */
  public static final String PREFIX = "alias/";

  /** Maps the reserved key names to the two built-in keys that every region has. */
  public static final Map<String, KeyReference> BUILT_IN_KEYS =
      Map.of("default", KeyReference.DEFAULT, "service", KeyReference.SERVICE);

  @Override
  public String key() {
    return key(region, account, name);
  }

  public static String key(RegionId region, AccountId account, String name) {
    return KIND + region + "/" + account + "/" + name;
  }
}
