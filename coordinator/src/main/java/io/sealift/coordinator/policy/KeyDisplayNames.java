package io.sealift.coordinator.policy;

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

  /**
   * Returns the command-line arguments that identify a key: its id, or its name with {@code
   * --region}, because key names are unique only within a region.
   */
  public static List<String> arguments(ClusterState state, KeyId key, RegionId region) {
    String name = nameOf(state, key);
    // Use the key's id if its name starts with a hyphen or other punctuation, which the command
    // line would not parse as a name.
    return name.equals(key.value()) || !Character.isLetterOrDigit(name.charAt(0))
        ? List.of(key.value())
        : List.of(name, "--region", region.value());
  }
}
