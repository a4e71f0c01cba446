package io.sealift.cli.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.report.Amounts;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One object of the API as lines for people: the name first, sizes with units, times as ages.
 *
 * @param now times are shown relative to it
 */
public record Details(Instant now) {
  private static final String NAME = "name";
  private static final String KEY_NAME = "keyName";
  private static final Set<String> CONSTANTS =
      Set.of("status", "state", "mode", "kind", "origin", "role", "keyRing");
  private static final Set<String> REASONS = Set.of("failure", "waitingReason");
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'").withZone(ZoneOffset.UTC);

  /** The lines of an object. */
  public List<String> of(JsonNode object) {
    Map<String, String> values = new LinkedHashMap<>();
    Map<String, JsonNode> lists = new LinkedHashMap<>();
    if (object.hasNonNull(NAME)) {
      values.put(Wording.label(NAME), object.get(NAME).asText());
    }
    object
        .properties()
        .forEach(
            field -> {
              JsonNode value = field.getValue();
              if (field.getKey().equals(KEY_NAME)) {
                values.put("Key", value.asText());
              } else if (field.getKey().equals("importedFrom")) {
                value.forEachEntry((part, text) -> values.put(Wording.label(part), text.asText()));
              } else if (value.isArray() && value.path(0).isObject()) {
                lists.put(Wording.label(field.getKey()), value);
              } else if (!isRepeated(object, field.getKey())) {
                values.putIfAbsent(Wording.label(field.getKey()), text(field.getKey(), value));
              }
            });
    values.values().removeIf(String::isEmpty);
    int width = values.keySet().stream().mapToInt(String::length).max().orElse(0);
    List<String> lines = new ArrayList<>();
    values.forEach(
        (label, value) ->
            lines.add("%s%s  %s".formatted(label, " ".repeat(width - label.length()), value)));
    lists.forEach(
        (label, elements) -> {
          lines.add(label);
          elements.forEach(element -> addElement(element, lines));
        });
    return lines;
  }

  private static boolean isRepeated(JsonNode object, String field) {
    return (field.equals("keyId") && object.path(field).equals(object.path(KEY_NAME)))
        || (field.equals("family") && object.path(field).equals(object.path(NAME)));
  }

  private void addElement(JsonNode element, List<String> lines) {
    String start = "  - ";
    for (String line : of(element)) {
      lines.add(start + line);
      start = "    ";
    }
  }

  private String text(String field, JsonNode value) {
    if (REASONS.contains(field) && value.isObject()) {
      return "%s (%s). %s"
          .formatted(
              value.path("message").asText(),
              value.path("code").asText(),
              value.path("advice").asText())
          .strip();
    }
    if (value.isObject()) {
      List<String> parts = new ArrayList<>();
      value.properties().forEach(part -> parts.add(part.getKey() + "=" + part.getValue().asText()));
      return String.join(", ", parts);
    }
    if (value.isArray()) {
      List<String> elements = new ArrayList<>();
      value.forEach(element -> elements.add(element.asText()));
      return String.join(", ", elements);
    }
    if (CONSTANTS.contains(field)) {
      return Wording.constant(value.asText());
    }
    if (field.equals("progress")) {
      return value.asText() + "%";
    }
    return value.isNumber() ? amount(field, value.asLong()) : time(field, value.asText());
  }

  private static String amount(String field, long value) {
    if (field.endsWith("ytesPerSecond")) {
      return Amounts.bytes(value) + "/s";
    }
    if (field.startsWith("bytes") || field.endsWith("Bytes")) {
      return Amounts.bytes(value);
    }
    return field.endsWith("Seconds") ? Amounts.duration(value) : Long.toString(value);
  }

  private String time(String field, String text) {
    if (!field.endsWith("At")) {
      return text;
    }
    try {
      Instant time = Instant.parse(text);
      return "%s (%s)".formatted(Amounts.age(time, now), DATE.format(time));
    } catch (DateTimeParseException e) {
      return text;
    }
  }
}
