package io.sealift.coordinator.alibaba.kms;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.StrictJson;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The {@code Filters} parameter of the KMS action {@code ListKeys}.
 *
 * @param wanted the accepted values for each property, such as {@code KeyState}; a key must match
 *     every property
 */
record KeyFilter(Map<String, Set<String>> wanted) {
  private static final String NAME = "Filters";
  private static final int MAX_PAIRS = 10;
  private static final int MAX_VALUES = 10;
  private static final Set<String> PROPERTIES =
      Set.of("KeyState", "KeySpec", "KeyUsage", "ProtectionLevel", "CreatorType", "DKMSInstanceId");

  private record FilterEntry(
      @JsonProperty("Key") Optional<String> key,
      @JsonProperty("Values") Optional<List<String>> values) {}

  static KeyFilter of(RpcParameters given) {
    Map<String, Set<String>> wanted = new TreeMap<>();
    for (FilterEntry pair : pairs(given.text(NAME).orElse("[]"))) {
      String property = pair.key().filter(PROPERTIES::contains).orElseThrow(KeyFilter::malformed);
      List<String> values = pair.values().orElseThrow(KeyFilter::malformed);
      if (values.size() > MAX_VALUES) {
        throw malformed();
      }
      wanted.computeIfAbsent(property, key -> new HashSet<>()).addAll(values);
    }
    return new KeyFilter(wanted);
  }

  private static List<FilterEntry> pairs(String text) {
    try {
      List<FilterEntry> pairs =
          StrictJson.mapper().readValue(text, new TypeReference<List<FilterEntry>>() {});
      if (pairs == null || pairs.size() > MAX_PAIRS || pairs.contains(null)) {
        throw malformed();
      }
      return pairs;
    } catch (JsonProcessingException e) {
      throw malformed();
    }
  }

  private static RpcException malformed() {
    return RpcException.invalid(NAME);
  }

  /** Returns whether the key matches. A property without values matches every key. */
  boolean passes(KeyDescription key) {
    return wanted.entrySet().stream()
        .allMatch(
            entry ->
                entry.getValue().isEmpty()
                    || entry.getValue().contains(property(key, entry.getKey())));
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
