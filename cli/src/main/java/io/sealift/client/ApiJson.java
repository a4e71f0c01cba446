package io.sealift.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.WeeklyHours;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.JsonFlag;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts between JSON and the records of the API. Fields that a record does not have are ignored,
 * but not lost: {@link #tree} returns the JSON that a record was decoded from.
 *
 * <p>It uses plain reflection, because Jackson's binding would add about 0.2 s of CPU time to a
 * command (docs/dev/design/releases.md). Safe for use by many threads.
 */
public final class ApiJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final OriginalJsonByRecord ORIGINALS = new OriginalJsonByRecord();

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return new Shape(type);
        }
      };

  private ApiJson() {}

  /**
   * Decodes a record. The exception names a field that is missing or has a wrong value.
   *
   * @throws NewerReleaseException if the JSON needs a newer release of Sealift
   */
  public static <T> T decode(byte[] json, Class<T> type) throws IOException {
    try {
      JsonNode tree = StrictJson.mapper().readTree(json);
      if (tree.has(ForwardCompatibleJson.NEEDS_RELEASE)) {
        ForwardCompatibleJson.requireRelease(json);
      }
      return type.cast(decode(tree, type, "the top level"));
    } catch (JsonProcessingException e) {
      throw new IOException("it is not JSON", e);
    }
  }

  /**
   * Decodes a JSON array printed by the external tool {@code program}. Field names are converted to
   * lower case first.
   */
  public static <T> List<T> decodeRows(String json, Class<T> type, String program)
      throws IOException {
    try {
      JsonNode array = StrictJson.mapper().readTree(json);
      if (!array.isArray()) {
        throw new IOException("it is no list");
      }
      List<T> rows = new ArrayList<>();
      for (JsonNode row : array) {
        ObjectNode lowerCaseRow = NODES.objectNode();
        row.forEachEntry((name, value) ->
            lowerCaseRow.set(name.toLowerCase(Locale.ROOT).replace(" ", ""), value));
        rows.add(type.cast(decode(lowerCaseRow, type, "a row")));
      }
      return rows;
    } catch (IOException e) {
      throw new IOException(
          "cannot read the answer of %s: %s".formatted(program, e.getMessage()), e);
    }
  }

  private static Object decode(JsonNode json, Type type, String field) throws IOException {
    Class<?> rawType =
        (Class<?>)
            (type instanceof ParameterizedType parameterized ? parameterized.getRawType() : type);
    boolean isAbsent = json.isMissingNode() || json.isNull();
    if (rawType == Optional.class) {
      return isAbsent ? Optional.empty() : Optional.of(decode(json, elementType(type), field));
    }
    if (rawType == List.class && json.isArray()) {
      List<Object> items = new ArrayList<>();
      for (JsonNode item : json) {
        items.add(decode(item, elementType(type), field));
      }
      return List.copyOf(items);
    }
    if (rawType == Map.class && json.isObject()) {
      Map<String, Object> entries = new LinkedHashMap<>();
      for (Map.Entry<String, JsonNode> entry : json.properties()) {
        entries.put(entry.getKey(), decode(entry.getValue(), elementType(type), field));
      }
      return Collections.unmodifiableMap(entries);
    }
    try {
      Object value =
          json.isObject() && rawType.isRecord()
              ? decodeRecord(json, rawType)
              : decodeScalar(json, rawType);
      if (value == null) {
        throw new IOException(field + (isAbsent ? " is missing" : " has another type"));
      }
      return value;
    } catch (NewerReleaseException e) {
      if (rawType != Refusal.class) {
        throw e;
      }
      // The refusal's reason is unknown to this Sealift release. Substitute a generic reason, so
      // that the rest of the response can still be decoded.
      return Refusal.of(
          RefusalReason.CONFLICT, "", "the image is refused for a reason that " + e.getMessage());
    } catch (IllegalArgumentException | DateTimeException e) {
      if (e.getCause() instanceof NewerReleaseException newerRelease) {
        throw newerRelease;
      }
      // Sanitize the message, because it may quote the untrusted JSON value.
      String reason = TextSanitizer.of(String.valueOf(e.getMessage()));
      throw new IOException("%s is malformed: %s".formatted(field, reason), e);
    }
  }

  /** Returns the type of an optional value, of a list's items, or of a map's values. */
  private static Type elementType(Type container) {
    Type[] arguments = ((ParameterizedType) container).getActualTypeArguments();
    return arguments[arguments.length - 1];
  }

  private static boolean isFlag(RecordComponent component) {
    return component.getType() == boolean.class && component.isAnnotationPresent(JsonFlag.class);
  }

  private static Object decodeRecord(JsonNode json, Class<?> type) throws IOException {
    Shape shape = SHAPES.get(type);
    Object[] values = new Object[shape.components.length];
    for (int i = 0; i < values.length; i++) {
      RecordComponent component = shape.components[i];
      String name = component.getName();
      values[i] =
          isFlag(component) && !json.hasNonNull(name)
              ? false
              : decode(json.path(name), component.getGenericType(), name);
    }
    Object record = shape.create(values);
    ORIGINALS.put(record, json);
    return record;
  }

  /**
   * Converts a JSON boolean, number or string to {@code type}. Returns null if the types do not
   * match.
   */
  private static @Nullable Object decodeScalar(JsonNode json, Class<?> type)
      throws NewerReleaseException {
    if (type == boolean.class || type == Boolean.class) {
      return json.isBoolean() ? json.booleanValue() : null;
    }
    if (type == int.class || type == Integer.class) {
      return json.isInt() ? json.intValue() : null;
    }
    if (type == long.class || type == Long.class) {
      return json.isInt() || json.isLong() ? json.longValue() : null;
    }
    return json.isTextual() ? decodeText(json.textValue(), type) : null;
  }

  private static @Nullable Object decodeText(String text, Class<?> type)
      throws NewerReleaseException {
    if (type == String.class) {
      return text;
    }
    if (type == Instant.class) {
      return Instant.parse(text);
    }
    if (type == UUID.class) {
      return UUID.fromString(text);
    }
    if (type == LocalDate.class) {
      return LocalDate.parse(text);
    }
    if (type.isEnum()) {
      return Arrays.stream(type.getEnumConstants())
          .filter(constant -> constant.toString().equals(text))
          .findAny()
          .orElseThrow(() -> new NewerReleaseException(Optional.empty()));
    }
    if (type == Endpoint.class) {
      return Endpoint.parse(text);
    }
    if (type == WeeklyHours.class) {
      return WeeklyHours.parse(text);
    }
    return type.isRecord() && SHAPES.get(type).isText ? SHAPES.get(type).create(text) : null;
  }

  /** Serializes a request body or a file's content as JSON. */
  public static byte[] encode(Object value) throws IOException {
    return StrictJson.mapper().writeValueAsBytes(tree(value));
  }

  /**
   * Returns the JSON of a record, a map or a list. Empty optional values are left out. For a record
   * that this class has decoded, returns the original JSON tree, which the caller must not modify.
   */
  public static JsonNode tree(Object value) {
    JsonNode original = value instanceof JsonNode json ? json : ORIGINALS.get(value);
    if (original != null) {
      return original;
    }
    if (value instanceof WeeklyHours hours) {
      return NODES.textNode(hours.text());
    }
    if (value instanceof Record && !SHAPES.get(value.getClass()).isText) {
      return tree(SHAPES.get(value.getClass()).fields(value));
    }
    if (value instanceof Map<?, ?> fields) {
      ObjectNode object = NODES.objectNode();
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        Optional<?> fieldValue =
            field.getValue() instanceof Optional<?> optional
                ? optional
                : Optional.of(field.getValue());
        fieldValue.ifPresent(
            presentValue -> object.set(field.getKey().toString(), tree(presentValue)));
      }
      return object;
    }
    if (value instanceof Collection<?> items) {
      return NODES.arrayNode().addAll(items.stream().map(ApiJson::tree).toList());
    }
    if (value instanceof Integer || value instanceof Long) {
      return NODES.numberNode(((Number) value).longValue());
    }
    return value instanceof Boolean flag
        ? NODES.booleanNode(flag)
        : NODES.textNode(value.toString());
  }

  /** Returns the fields of these records and maps as one object. A later field wins. */
  public static JsonNode merged(Object... parts) {
    ObjectNode merged = NODES.objectNode();
    for (Object part : parts) {
      merged.setAll((ObjectNode) tree(part));
    }
    return merged;
  }

  /** Returns the JSON on one line. */
  public static String line(Object value) {
    try {
      return StrictJson.mapper().writeValueAsString(tree(value));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write a JSON tree", e);
    }
  }

  /** Returns the JSON with one field on each line, for a file that people edit. */
  public static String pretty(Object value) {
    return tree(value).toPrettyString() + "\n";
  }

  /**
   * Returns the fields of a flat record or map as strings. For a decoded record, this includes JSON
   * fields that the record does not declare.
   */
  public static Map<String, String> toStringMap(Object value) {
    Map<String, String> strings = new TreeMap<>();
    tree(value).forEachEntry((name, field) -> strings.put(name, field.asText()));
    return strings;
  }

  /** The components and the constructor of a record. */
  private static final class Shape {
    final RecordComponent[] components;

    /** Whether the record is serialized as a single JSON string, as ids are. */
    final boolean isText;

    private final Constructor<?> constructor;

    Shape(Class<?> type) {
      components = type.getRecordComponents();
      isText =
          type == ReleaseNumber.class
              || type == Endpoint.class
              || (components.length == 1 && components[0].getName().equals("value"));
      Class<?>[] types = new Class<?>[components.length];
      for (int i = 0; i < types.length; i++) {
        types[i] = components[i].getType();
        components[i].getAccessor().setAccessible(true);
      }
      try {
        constructor = type.getDeclaredConstructor(types);
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException("every record has this constructor", e);
      }
      constructor.setAccessible(true);
    }

    Object create(Object... values) {
      try {
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        throw e.getCause() instanceof IllegalArgumentException invalid
            ? invalid
            : new IllegalStateException("cannot call " + constructor, e);
      }
    }

    Map<String, Object> fields(Object record) {
      Map<String, Object> fields = new LinkedHashMap<>();
      try {
        for (RecordComponent component : components) {
          Object value = component.getAccessor().invoke(record);
          if (!isFlag(component) || (Boolean) value) {
            fields.put(component.getName(), value);
          }
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read a " + record.getClass(), e);
      }
      return fields;
    }
  }
}
