package io.sealift.coordinator.alibaba.kms;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.runtime.json.StrictJson;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The {@code Filters} parameter of the KMS action {@code ListKeys}.
 *
 * @param acceptedValues the accepted values for each property, such as {@code KeyState}; a key must
 *     match every property
 */
record KeyFilter(Map<String, Set<String>> acceptedValues) {
  private static final String PARAMETER = "Filters";
  private static final int MAX_ENTRIES = 10;
  private static final int MAX_VALUES = 10;
  private static final Set<String> PROPERTIES =
      Set.of("KeyState", "KeySpec", "KeyUsage", "ProtectionLevel", "CreatorType", "DKMSInstanceId");

  private record FilterEntry(
      @JsonProperty("Key") Optional<String> key,
      @JsonProperty("Values") Optional<List<String>> values) {}

  static KeyFilter of(RpcParameters parameters) {
    Map<String, Set<String>> acceptedValues = new TreeMap<>();
    for (FilterEntry entry : parseEntries(parameters.text(PARAMETER).orElse("[]"))) {
      String property = entry.key().filter(PROPERTIES::contains).orElseThrow(KeyFilter::malformed);
      List<String> values = entry.values().orElseThrow(KeyFilter::malformed);
      if (values.size() > MAX_VALUES) {
        throw malformed();
      }
      acceptedValues.computeIfAbsent(property, key -> new HashSet<>()).addAll(values);
    }
    return new KeyFilter(acceptedValues);
  }

  private static List<FilterEntry> parseEntries(String text) {
    try {
      List<FilterEntry> entries =
          StrictJson.mapper().readValue(text, new TypeReference<List<FilterEntry>>() {});
      if (entries == null || entries.size() > MAX_ENTRIES || entries.contains(null)) {
        throw malformed();
      }
      return entries;
    } catch (JsonProcessingException e) {
      throw malformed();
    }
  }

  private static RpcException malformed() {
    return RpcException.invalid(PARAMETER);
  }

  /** Returns whether the key matches. A property without values matches every key. */
  boolean matches(KeyDescription key) {
    return acceptedValues.entrySet().stream()
        .allMatch(entry ->
            entry.getValue().isEmpty() || entry.getValue().contains(property(key, entry.getKey())));
  }

  private static String property(KeyDescription key, String name) {
    return switch (name) {
      case "KeyState" -> KeyResponseMapper.state(key.state());
      case "KeySpec" -> KeyResponseMapper.SPEC;
      case "KeyUsage" -> KeyResponseMapper.USAGE;
      case "ProtectionLevel" -> KeyResponseMapper.PROTECTION_LEVEL;
      // Always "User", because ListKeys omits the keys that Sealift creates itself.
      case "CreatorType" -> "User";
      default -> "";
    };
  }
}
