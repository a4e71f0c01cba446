package io.sealift.coordinator.api.openapi;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.runtime.json.JsonFlag;
import io.sealift.runtime.json.StrictJson;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.RecordComponentElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.type.TypeMirror;

/** The schemas of records, as Jackson reads and writes them. */
final class Schemas {
  private static final String PREFIX = "#/components/schemas/";

  /**
   * Records that have another name in Java. All others only lose the ending "Json". Records with
   * the same name here share a schema, so that clients have one class for both.
   */
  private static final Map<String, String> NAMES =
      Map.ofEntries(
          Map.entry("AcceptedJob", "SubmittedJob"),
          Map.entry("PlannedJob", "SubmittedJob"),
          Map.entry("AcceptedTarget", "SubmittedTarget"),
          Map.entry("PlannedTarget", "SubmittedTarget"),
          Map.entry("CopyJobId", "JobId"),
          Map.entry("io.sealift.protocol.api.Consequence", "RequestConsequence"),
          Map.entry("CopyTargetRequest", "CopyTarget"),
          Map.entry("Disk", "ImportDisk"),
          Map.entry("Found", "Audit"),
          Map.entry("Rates", "TargetTimelineRates"),
          Map.entry("Step", "TargetTimelineStep"),
          Map.entry("SegmentFileName", "SealedSegment"),
          Map.entry("SnapshotGeometry", "Geometry"),
          Map.entry("UsedKey", "AuditRecordKey"),
          Map.entry("What", "AuditRecordWhat"),
          Map.entry("Who", "AuditRecordWho"));

  /** The endpoint returns these records as they are in the log. */
  private static final String UNPARSED = "io.sealift.operations.audit.AuditRecord";

  // Descriptions can start with the valid values.
  private static final Pattern RANGE = Pattern.compile("(\\d+) to (\\d+)\\b.*");
  private static final Pattern CHOICE = Pattern.compile("((?:`\\w+`, )*`\\w+` or `\\w+`)[;.].*");

  private final ApiSources sources;
  private final SortedMap<String, ObjectNode> named = new TreeMap<>();
  private final Set<TypeElement> records = new HashSet<>();

  Schemas(ApiSources sources) {
    this.sources = sources;
  }

  /** The schemas that others refer to, by name. */
  SortedMap<String, ObjectNode> named() {
    return named;
  }

  /** Returns the schema of a type. Records are references. */
  ObjectNode of(TypeMirror type) {
    ObjectNode schema = StrictJson.mapper().createObjectNode();
    if (type.getKind() == TypeKind.BOOLEAN) {
      return schema.put("type", "boolean");
    }
    if (type.getKind().isPrimitive()) {
      return number(schema, type.getKind() == TypeKind.LONG);
    }
    TypeElement element = (TypeElement) ((DeclaredType) type).asElement();
    List<? extends TypeMirror> parts = ((DeclaredType) type).getTypeArguments();
    return switch (element.getSimpleName().toString()) {
      case "Optional" -> of(parts.get(0));
      case "List" -> schema.put("type", "array").set("items", of(parts.get(0)));
      case "Map" -> schema.put("type", "object").set("additionalProperties", of(parts.get(1)));
      case "String", "ReleaseNumber" -> schema.put("type", "string");
      case "Instant" -> schema.put("type", "string").put("format", "date-time");
      case "LocalDate" -> schema.put("type", "string").put("format", "date");
      case "Boolean" -> schema.put("type", "boolean");
      case "Integer" -> number(schema, false);
      case "Long" -> number(schema, true);
      case "JsonNode" -> schema.put("$ref", reference(sources.type(UNPARSED)));
      default ->
          element.getKind() == ElementKind.ENUM
              ? constants(schema, element)
              : schema.put("$ref", reference(element));
    };
  }

  private static ObjectNode number(ObjectNode schema, boolean isLong) {
    schema.put("type", "integer").put("minimum", 0);
    return isLong ? schema.put("format", "int64") : schema;
  }

  private ObjectNode constants(ObjectNode schema, TypeElement type) {
    schema.put("type", "string");
    ArrayNode names = schema.putArray("enum");
    StringBuilder meanings = new StringBuilder();
    for (Element constant : type.getEnclosedElements()) {
      if (constant.getKind() == ElementKind.ENUM_CONSTANT) {
        JsonProperty property = constant.getAnnotation(JsonProperty.class);
        String name = property == null ? constant.getSimpleName().toString() : property.value();
        names.add(name);
        String meaning = sources.description(constant);
        meanings.append(meaning.isEmpty() ? "" : " `%s`: %s".formatted(name, meaning));
        if (constant.getAnnotation(JsonEnumDefaultValue.class) != null) {
          // Later releases add constants, which clients must accept.
          return schema.without(List.of("enum"));
        }
      }
    }
    return meanings.isEmpty() ? schema : schema.put("description", meanings.substring(1));
  }

  private String reference(TypeElement type) {
    String simple = type.getSimpleName().toString();
    String name =
        NAMES.getOrDefault(
            type.toString(), NAMES.getOrDefault(simple, simple.replaceAll("Json$", "")));
    if (records.add(type)) {
      ObjectNode other = named.get(name);
      if (other != null && !NAMES.containsKey(simple)) {
        throw new IllegalStateException("there are two records " + name);
      }
      ObjectNode schema = StrictJson.mapper().createObjectNode();
      named.put(name, schema);
      describe(schema, sources.description(type));
      if (isText(type)) {
        schema.put("type", "string");
      } else {
        schema.put("type", "object");
        properties(type, schema);
        schema.put("additionalProperties", false);
      }
      if (other != null) {
        share(schema, other);
      }
    }
    return PREFIX + name;
  }

  /** Adds the fields of another record. Only fields that both records require are required. */
  private static void share(ObjectNode schema, ObjectNode other) {
    schema.withObjectProperty("properties").setAll((ObjectNode) other.path("properties"));
    List<String> required = new ArrayList<>();
    other.path("required").forEach(field -> required.add(field.asText()));
    schema.withArrayProperty("required").removeIf(field -> !required.contains(field.asText()));
  }

  private static boolean isText(TypeElement type) {
    return type.getEnclosedElements().stream()
        .anyMatch(member -> member.getAnnotation(JsonValue.class) != null);
  }

  /** Adds the components of a record to a schema. */
  void properties(TypeElement type, ObjectNode schema) {
    for (RecordComponentElement component : type.getRecordComponents()) {
      TypeMirror its = component.asType();
      if (component.getAccessor().getAnnotation(JsonUnwrapped.class) != null) {
        properties((TypeElement) ((DeclaredType) its).asElement(), schema);
        continue;
      }
      String name = component.getSimpleName().toString();
      ObjectNode property = of(its);
      describe(property, sources.description(type, name));
      schema.withObject("/properties").set(name, property);
      if (!canBeAbsent(type, component)) {
        schema.withArray("/required").add(name);
      }
    }
  }

  private static boolean canBeAbsent(TypeElement type, RecordComponentElement component) {
    return component.asType().toString().startsWith("java.util.Optional")
        || component.getAccessor().getAnnotation(JsonFlag.class) != null
        || leavesOutEmpty(component.getAccessor())
        || (leavesOutEmpty(type) && component.asType().toString().startsWith("java.util.List"));
  }

  private static boolean leavesOutEmpty(Element element) {
    JsonInclude included = element.getAnnotation(JsonInclude.class);
    return included != null && included.value() == JsonInclude.Include.NON_EMPTY;
  }

  private static void describe(ObjectNode schema, String description) {
    if (!description.isEmpty()) {
      String more = schema.path("description").asText();
      schema.put("description", more.isEmpty() ? description : description + " " + more);
    }
    Matcher range = RANGE.matcher(description);
    if (schema.path("type").asText().equals("integer") && range.matches()) {
      schema.put("minimum", Long.parseLong(range.group(1)));
      schema.put("maximum", Long.parseLong(range.group(2)));
    }
    Matcher choice = CHOICE.matcher(description);
    if (schema.path("type").asText().equals("string") && choice.matches()) {
      ArrayNode values = schema.putArray("enum");
      Stream.of(choice.group(1).split("\\W+", -1))
          .filter(word -> !word.isEmpty() && !word.equals("or"))
          .forEach(values::add);
    }
  }
}
