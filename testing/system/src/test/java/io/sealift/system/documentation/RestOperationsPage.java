package io.sealift.system.documentation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Writes the reference page of all REST operations, from the OpenAPI document. */
final class RestOperationsPage {
  private static final String INTRODUCTION =
      """
      # REST operations

      <!-- Generated from the OpenAPI document; do not edit. -->

      [APIs](../guides/clients.md#rest) explains tokens, errors and dry runs. The OpenAPI document, which each
      coordinator serves at `/v1/openapi.json`, has the parameters and fields of each operation under its id.
      """;

  private RestOperationsPage() {}

  static String write(String openApi) throws IOException {
    JsonNode document = new ObjectMapper().readTree(openApi);
    Map<String, String> rowsByTag = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        JsonNode operation = method.getValue();
        String row =
            "| `%s %s` | `%s` | %s |\n"
                .formatted(
                    method.getKey().toUpperCase(Locale.ROOT),
                    path.getKey(),
                    operation.required("operationId").asText(),
                    purpose(operation));
        rowsByTag.merge(operation.required("tags").required(0).asText(), row, String::concat);
      }
    }

    StringBuilder page = new StringBuilder(INTRODUCTION);
    rowsByTag.forEach((tag, rows) ->
        page.append(
            "\n## %s\n\n| request | id | purpose |\n|---|---|---|\n%s".formatted(tag, rows)));
    return page.toString();
  }

  /** The first sentence of the description. */
  private static String purpose(JsonNode operation) {
    return operation
        .path("description")
        .asText(operation.path("summary").asText())
        .replaceAll("\\s+", " ")
        .replaceFirst("(?<=\\.) .*", "")
        .replace("|", "\\|");
  }
}
