package io.sealift.system.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes the OpenAPI document. Its names count too, because generated clients contain them. */
record RestSurface(JsonNode document, Surface surface) {
  void describe() {
    for (Map.Entry<String, JsonNode> path : document.required("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        operation("rest " + method.getKey() + " " + path.getKey(), method.getValue());
      }
    }
  }

  private void operation(String part, JsonNode operation) {
    surface.add(part, operation.path("operationId").asText());
    for (JsonNode parameter : operation.path("parameters")) {
      field(
          JsonShapes.READ,
          part,
          parameter.path("name").asText(),
          parameter.path("schema"),
          parameter.path("required").asBoolean());
    }
    JsonNode body = operation.path("requestBody");
    for (JsonNode content : body.path("content")) {
      field(
          JsonShapes.READ, part, "body", content.path("schema"), body.path("required").asBoolean());
    }
    for (Map.Entry<String, JsonNode> answer : operation.path("responses").properties()) {
      // An operation may stop failing in some way.
      String owner = answer.getKey().startsWith("2") ? part : "rest errors";
      surface.add(owner, answer.getKey());
      for (JsonNode content : resolved(answer.getValue()).path("content")) {
        field(JsonShapes.WRITTEN, owner, answer.getKey(), content.path("schema"), false);
      }
    }
  }

  private void field(
      JsonShapes use, String part, String name, JsonNode schema, boolean isRequired) {
    use.addField(surface, part, name, schema(use, part + "." + name, schema), isRequired);
  }

  /** Returns the kind of the value. */
  private String schema(JsonShapes use, String part, JsonNode schema) {
    if (schema.has("$ref")) {
      String name = schema.path("$ref").asText().replaceFirst(".*/", "");
      String named = (use == JsonShapes.READ ? "rest request " : "rest answer ") + name;
      if (!surface.parts().containsKey(named)) {
        surface.add(named);
        surface.add(named, schema(use, named, resolved(schema)));
      }
      return name;
    }
    if (schema.has("items")) {
      return schema(use, part, schema.path("items")) + "[]";
    }
    if (schema.path("additionalProperties").isObject()) {
      return schema(use, part, schema.path("additionalProperties")) + "{}";
    }
    schema.path("enum").forEach(constant -> surface.add(part, constant.toString()));
    for (String choice : List.of("allOf", "anyOf", "oneOf")) {
      schema.path(choice).forEach(each -> surface.add(part, schema(use, part, each)));
    }
    Set<String> required = new HashSet<>();
    schema.path("required").forEach(name -> required.add(name.asText()));
    for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
      field(use, part, field.getKey(), field.getValue(), required.contains(field.getKey()));
    }
    return schema.path("type").asText();
  }

  private JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? document.requiredAt(node.path("$ref").asText().substring(1)) : node;
  }
}
