package io.sealift.system.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Checks records against the AsyncAPI document. Unlike a client, it accepts no undocumented field
 * in an event.
 */
public final class AsyncApi {
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7);

  private final JsonNode document;

  public AsyncApi() throws IOException {
    document = new YAMLMapper().readTree(Path.of("../../deploy/producers/asyncapi.yaml").toFile());
    for (JsonNode message : document.at("/components/messages")) {
      if (message.at("/payload/allOf/1/properties/data") instanceof ObjectNode data) {
        data.put("additionalProperties", false);
      }
    }
  }

  /**
   * Returns the names of the topic's messages that the record fits. A valid one fits exactly one.
   */
  public List<String> messagesOf(ConsumerRecord<String, byte[]> record) throws IOException {
    JsonNode value = StrictJson.mapper().readTree(record.value());
    ObjectNode headers = StrictJson.mapper().createObjectNode();
    record
        .headers()
        .forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
    List<String> names = new ArrayList<>();
    for (JsonNode channel : document.path("channels")) {
      if (record.topic().matches(channel.path("address").asText().replace("{account}", ".+"))) {
        channel.path("messages").fieldNames().forEachRemaining(names::add);
      }
    }
    return names.stream()
        .filter(name -> fits(name, "payload", value) && fits(name, "headers", headers))
        .toList();
  }

  private boolean fits(String message, String part, JsonNode value) {
    String place = "/components/messages/%s/%s".formatted(message, part);
    ObjectNode schema = StrictJson.mapper().createObjectNode().put("$ref", "#" + place);
    schema.set("components", document.path("components"));
    return document.at(place).isMissingNode()
        || SCHEMAS.getSchema(schema).validate(value).isEmpty();
  }
}
