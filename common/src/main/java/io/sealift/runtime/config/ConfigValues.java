package io.sealift.runtime.config;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The values of all declared settings. They are already parsed and validated, so reading one never
 * causes a parse error.
 */
public final class ConfigValues {
  private final Map<ConfigKey<?>, Object> values;
  private final Set<ConfigKey<?>> setKeys;
  private final Map<String, String> passThrough;

  ConfigValues(
      Map<ConfigKey<?>, Object> values,
      Set<ConfigKey<?>> setKeys,
      Map<String, String> passThrough) {
    this.setKeys = Set.copyOf(setKeys);
    this.values = Map.copyOf(values);
    this.passThrough = Map.copyOf(passThrough);
  }

  /**
   * The value of a setting that is required or has a default.
   *
   * @throws IllegalStateException if the setting has no value
   */
  public <T> T get(ConfigKey<T> key) {
    return find(key)
        .orElseThrow(() ->
            new IllegalStateException("%s is optional or not declared".formatted(key.name())));
  }

  @SuppressWarnings("unchecked") // The reader stored the value with the key's own type.
  public <T> Optional<T> find(ConfigKey<T> key) {
    return Optional.ofNullable((T) values.get(key));
  }

  /** Whether the user has given this setting a value, even the default or an invalid one. */
  public boolean isSet(ConfigKey<?> key) {
    return setKeys.contains(key);
  }

  /**
   * The pass-through settings of {@link PassThroughKeys}, without their prefix. They may contain
   * secrets.
   */
  public Map<String, String> passThrough() {
    return passThrough;
  }
}
