package io.sealift.coordinator.rules;

import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import java.util.List;

/** The names of encryption keys in messages, lists and suggested commands. */
public final class KeyDisplayNames {
  private KeyDisplayNames() {}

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
        .map(alias -> alias.name().substring(KeyAlias.PREFIX.length()))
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
}
