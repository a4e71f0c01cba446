package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.Map;

/**
 * An alias of a customer key, unique in its account and region.
 *
 * @param name starts with {@code alias/}
 */
public record KeyAlias(RegionId region, AccountId account, String name, KeyId keyId)
    implements Entity {
  public static final String KIND = "key-alias/";

  /** The command line and the console show names without this prefix. */
  public static final String PREFIX = "alias/";

  /** The names of the keys that each region has for itself. */
  public static final Map<String, KeyReference> OF_REGIONS =
      Map.of("default", KeyReference.DEFAULT, "service", KeyReference.SERVICE);

  /**
   * Returns the name that users see: {@code default}, {@code service}, the first alias, or else the
   * id.
   */
  public static String nameOf(ClusterState state, KeyReference key) {
    if (!key.isCustomerKey()) {
      return key.equals(KeyReference.DEFAULT) ? "default" : "service";
    }
    return state.references().aliasesOf(new KeyId(key.value())).stream()
        .findFirst()
        .map(alias -> alias.name().substring(PREFIX.length()))
        .orElse(key.value());
  }

  public static String nameOf(ClusterState state, KeyId key) {
    return nameOf(state, KeyReference.of(key));
  }

  /** Returns the arguments that name a key in a command. A name is unique only in its region. */
  public static List<String> arguments(ClusterState state, KeyId key, RegionId region) {
    String name = nameOf(state, key);
    // The command line reads no name that begins with a hyphen or another sign.
    return name.equals(key.value()) || !Character.isLetterOrDigit(name.charAt(0))
        ? List.of(key.value())
        : List.of(name, "--region", region.value());
  }

  @Override
  public String key() {
    return key(region, account, name);
  }

  public static String key(RegionId region, AccountId account, String name) {
    return KIND + region + "/" + account + "/" + name;
  }
}
