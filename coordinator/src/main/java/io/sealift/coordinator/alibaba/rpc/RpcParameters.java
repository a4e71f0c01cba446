package io.sealift.coordinator.alibaba.rpc;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.runtime.json.StrictJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parameters of a request, from its query and its form. An empty value counts as missing,
 * because clients send empty values for parameters that their user left out.
 */
public final class RpcParameters {
  private static final int MAX_LIST_ITEMS = 100;
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");
  private final Map<String, String> values;

  private RpcParameters(Map<String, String> values) {
    this.values = values;
  }

  /**
   * Indexes the parameters by name.
   *
   * @throws RpcException with {@code InvalidParameter} if a parameter is repeated
   */
  public static RpcParameters of(List<Map.Entry<String, String>> pairs) {
    Map<String, String> values = new LinkedHashMap<>();
    for (Map.Entry<String, String> pair : pairs) {
      if (values.put(pair.getKey(), pair.getValue()) != null) {
        throw RpcException.invalid(printable(pair.getKey()));
      }
    }
    return new RpcParameters(values);
  }

  RpcParameters without(Set<String> names) {
    Map<String, String> remaining = new LinkedHashMap<>(values);
    remaining.keySet().removeAll(names);
    return new RpcParameters(remaining);
  }

  /**
   * Makes a text from a client safe for an error message: short, and without characters that could
   * mislead the reader.
   */
  public static String printable(String text) {
    String safe = text.replaceAll("[^A-Za-z0-9._:/-]", "?");
    return safe.length() > 64 ? safe.substring(0, 64) : safe;
  }

  public Set<String> names() {
    return Collections.unmodifiableSet(values.keySet());
  }

  public Optional<String> text(String name) {
    return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
  }

  /**
   * Returns the value of a mandatory parameter.
   *
   * @throws RpcException with {@code MissingParameter} if it is missing or empty
   */
  public String required(String name) {
    return text(name).orElseThrow(() -> RpcException.missing(name));
  }

  /**
   * Returns a boolean parameter.
   *
   * @throws RpcException with {@code InvalidParameter} unless it is true or false
   */
  public Optional<Boolean> flag(String name) {
    return text(name)
        .map(value ->
            switch (value) {
              case "true", "True" -> true;
              case "false", "False" -> false;
              default -> throw RpcException.invalid(name);
            });
  }

  /**
   * Returns an integer parameter.
   *
   * @throws RpcException with {@code InvalidParameter} unless it is within the inclusive bounds
   */
  public Optional<Integer> number(String name, int min, int max) {
    return text(name)
        .map(value -> {
          if (!NUMBER.matcher(value).matches()) {
            throw RpcException.invalid(name);
          }
          long number = Long.parseLong(value);
          if (number < min || number > max) {
            throw RpcException.invalid(name);
          }
          return (int) number;
        });
  }

  /** Returns a value that must be one of these words. Throws {@code error} for any other value. */
  public Optional<String> oneOf(String name, RpcException error, String... allowedValues) {
    Optional<String> value = text(name);
    if (value.isPresent() && !List.of(allowedValues).contains(value.get())) {
      throw error;
    }
    return value;
  }

  /** Returns the values of {@code Name.1}, {@code Name.2} and so on, ordered by number. */
  public List<String> list(String name) {
    Pattern pattern = Pattern.compile(Pattern.quote(name) + "\\.([1-9][0-9]{0,3})");
    TreeMap<Integer, String> byIndex = new TreeMap<>();
    values.forEach(
        (key, value) -> number(pattern, key).ifPresent(index -> byIndex.put(index, value)));
    return byIndex.values().stream().filter(value -> !value.isEmpty()).toList();
  }

  /** Returns the objects {@code Name.1.…}, {@code Name.2.…} and so on, ordered by number. */
  public List<RpcParameters> objects(String name) {
    Pattern pattern = Pattern.compile(Pattern.quote(name) + "\\.([1-9][0-9]{0,3})\\.(.+)");
    TreeMap<Integer, Map<String, String>> byIndex = new TreeMap<>();
    values.forEach((key, value) -> {
      Matcher matcher = pattern.matcher(key);
      if (matcher.matches()) {
        byIndex
            .computeIfAbsent(Integer.parseInt(matcher.group(1)), number -> new LinkedHashMap<>())
            .put(matcher.group(2), value);
      }
    });
    return byIndex.values().stream().map(RpcParameters::new).toList();
  }

  /**
   * Parses a parameter as a JSON array of strings, and throws {@code error} if it is malformed. The
   * caller must limit the number of elements.
   */
  public List<String> jsonList(String name, RpcException error) {
    Optional<String> text = text(name);
    if (text.isEmpty()) {
      return List.of();
    }
    try {
      return List.of(
          Optional.ofNullable(StrictJson.mapper().readValue(text.get(), String[].class))
              .orElseThrow(() -> error));
    } catch (JsonProcessingException e) {
      throw error;
    }
  }

  /**
   * Splits a parameter at its commas.
   *
   * @throws RpcException with {@code InvalidParameter} for more than 100 parts
   */
  public List<String> commaList(String name) {
    List<String> parts = new ArrayList<>();
    for (String part : text(name).orElse("").split(",", -1)) {
      if (!part.isBlank()) {
        parts.add(part.strip());
      }
    }
    if (parts.size() > MAX_LIST_ITEMS) {
      throw RpcException.invalid(name);
    }
    return parts;
  }

  private static OptionalInt number(Pattern pattern, String key) {
    Matcher matcher = pattern.matcher(key);
    return matcher.matches()
        ? OptionalInt.of(Integer.parseInt(matcher.group(1)))
        : OptionalInt.empty();
  }
}
