package io.sealift.coordinator.alibaba.rpc;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The registry of all ECS, KMS and ROS actions. */
public final class RpcActionRegistry {
  private final Map<String, ActionSpec> actions = new TreeMap<>();
  private final Map<String, String> refusals = new TreeMap<>();

  ActionSpec add(ActionSpec spec) {
    actions.put(key(spec.product(), spec.name()), spec);
    return spec;
  }

  /** Registers an unsupported action. Every request for it fails with this message. */
  public void refuse(AlibabaProduct product, String name, String message) {
    refusals.put(key(product, name), message);
  }

  /** Returns the action, or throws the error for one that is refused or unknown. */
  ActionSpec require(String version, String name) {
    Optional<String> key = AlibabaProduct.ofVersion(version).map(product -> key(product, name));
    return key.map(actions::get)
        .orElseThrow(() ->
            key.map(refusals::get)
                .map(message -> new RpcException(400, "UnsupportedOperation", message))
                .orElseGet(() -> RpcException.invalid("Action or Version")));
  }

  /**
   * Returns the body limit for an action, in bytes. If several APIs (ECS, KMS, ROS) have an action
   * of this name, the highest limit applies.
   */
  int maxBodyBytes(String name) {
    return actions.values().stream()
        .filter(spec -> spec.name().equals(name))
        .mapToInt(ActionSpec::maxBodyBytes)
        .max()
        .orElse(ActionSpec.DEFAULT_MAX_BODY_BYTES);
  }

  /** Returns all actions, sorted by API (ECS, KMS, ROS) and name. */
  public Collection<ActionSpec> all() {
    return Collections.unmodifiableCollection(actions.values());
  }

  private static String key(AlibabaProduct product, String name) {
    return product.name() + "/" + name;
  }
}
