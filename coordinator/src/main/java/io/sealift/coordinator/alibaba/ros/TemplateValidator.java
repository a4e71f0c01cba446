package io.sealift.coordinator.alibaba.ros;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.runtime.json.StrictJson;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Validates a client's Alibaba Cloud ROS template, in JSON or YAML. Sealift never executes
 * templates, and always behaves like {@link CopyImagesTemplate}. So a template may omit parts of
 * that built-in template, but must not add or change any. Thread-safe.
 */
final class TemplateValidator {
  /**
   * Limits a template's size, because the journal keeps each body, and every coordinator has it in
   * memory.
   */
  static final int MAX_BYTES = 32_768;

  /**
   * The minimal template body. {@code GetTemplate} returns it if the client has sent a {@code
   * TemplateId} instead of a body.
   */
  static final String MINIMAL_TEMPLATE =
      """
      {"ROSTemplateFormatVersion":"2015-09-01","Resources":{"CopyImage":{"Type":"%s"}}}\
      """
          .formatted(StackResponseMapper.RESOURCE_TYPE);

  private static final String COUNT_EXPRESSION = "{\"Fn::Length\":{\"Ref\":\"Destinations\"}}";

  /**
   * The YAML parser. It has the JSON parser's size and depth limits, because deeply nested input
   * costs much CPU time.
   */
  private static final ObjectMapper YAML =
      YAMLMapper.builder(
              YAMLFactory.builder()
                  .streamReadConstraints(StrictJson.mapper().getFactory().streamReadConstraints())
                  .build())
          .enable(YAMLParser.Feature.EMPTY_STRING_AS_NULL)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private TemplateValidator() {}

  /**
   * Validates a template body.
   *
   * @throws RpcException if the body is malformed or too long, or has an element that Sealift would
   *     ignore
   */
  static void check(String body) {
    if (body.getBytes(UTF_8).length > MAX_BYTES) {
      throw invalid("must have at most %d bytes".formatted(MAX_BYTES));
    }
    JsonNode template = parse(body);
    JsonNode resources = template.path("Resources");
    if (!resources.isObject()
        || resources.size() != 1
        || !resources
            .elements()
            .next()
            .path("Type")
            .asText()
            .equals(StackResponseMapper.RESOURCE_TYPE)) {
      throw invalid("must have one resource, of the type " + StackResponseMapper.RESOURCE_TYPE);
    }
    requireOnlyFields(
        template,
        "ROSTemplateFormatVersion",
        "Description",
        "Metadata",
        "Parameters",
        "Resources",
        "Outputs");
    requireOnlyFields(template.path("Outputs"), "CustomImageId", "CopyImageIds");
    for (JsonNode parameter : template.path("Parameters")) {
      requireOnlyFields(parameter, "Type", "Description", "Label", "Default");
      if (parameter.hasNonNull("Default") && !parameter.path("Default").asText().equals("Null")) {
        throw unsupportedElement("Default");
      }
    }
    checkCopyResource(resources.elements().next());
  }

  private static void checkCopyResource(JsonNode resource) {
    requireOnlyFields(resource, "Type", "Count", "Properties");
    if (resource.has("Count") && !resource.path("Count").equals(parse(COUNT_EXPRESSION))) {
      throw unsupportedElement("Count");
    }
    for (Map.Entry<String, JsonNode> property : fields(resource.path("Properties"))) {
      if (!property.getValue().equals(parse(expectedExpression(property.getKey())))) {
        throw unsupportedElement(property.getKey());
      }
    }
  }

  /**
   * Returns the JSON expression that a template must have for this resource property, such as
   * <code>{"Ref":"ImageId"}</code>. Each expression only passes on a template parameter.
   */
  private static String expectedExpression(String property) {
    return switch (property) {
      case "ImageId", "DestinationImageName", "DestinationDescription", "ResourceGroupId", "Tag" ->
          "{\"Ref\":\"%s\"}".formatted(property);
      case "DestinationRegionId", "Encrypted", "KMSKeyId" ->
          """
          {"Fn::Jq":["First",".%s",{"Fn::Select":[{"Ref":"ALIYUN::Index"},{"Ref":"Destinations"}]}]}
          """
              .formatted(property);
      default -> throw unsupportedElement(property);
    };
  }

  private static void requireOnlyFields(JsonNode object, String... names) {
    for (Map.Entry<String, JsonNode> field : fields(object)) {
      if (!List.of(names).contains(field.getKey())) {
        throw invalid(RpcParameters.printable(field.getKey()) + " is not supported; remove it");
      }
    }
  }

  private static Set<Map.Entry<String, JsonNode>> fields(JsonNode object) {
    if (!object.isObject() && !object.isMissingNode()) {
      throw invalid("Properties, Outputs and each parameter must be objects");
    }
    return object.properties();
  }

  private static JsonNode parse(String text) {
    try {
      return (text.stripLeading().startsWith("{") ? StrictJson.mapper() : YAML).readTree(text);
    } catch (JsonProcessingException | NumberFormatException e) {
      throw invalid("must be JSON or YAML");
    }
  }

  private static RpcException unsupportedElement(String name) {
    return invalid(
        "%s would have no effect; remove it, and use the stack's parameters, such as Destinations"
            .formatted(RpcParameters.printable(name)));
  }

  private static RpcException invalid(String problem) {
    return CopyImagesTemplate.invalid("TemplateBody: " + problem);
  }
}
