package io.sealift.coordinator.alibaba.ros;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.RosStackCommand.OnFailure;
import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.command.RosStackCommand.UpdateStack;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.message.StrictJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the parameters of {@code copy-images} into a copy request. It is the only template of
 * Alibaba Cloud's Resource Orchestration Service (ROS) that Sealift supports.
 */
final class CopyImagesTemplate {
  private static final String ID = "copy-images";

  // The limit for all parameter values together, in characters; enough for 64 destinations and 20
  // tags. It is needed because the journal and every coordinator's memory keep the values.
  private static final int MAX_PARAMETERS = 32_768;

  private static final Set<String> PARAMETERS =
      Set.of(
          "ImageId",
          "DestinationImageName",
          "DestinationDescription",
          "ResourceGroupId",
          "Tag",
          "Transfer",
          "Destinations");
  private static final List<String> DESTINATION_FIELDS =
      List.of("DestinationRegionId", "Encrypted", "KMSKeyId", "BaseImageId");

  private CopyImagesTemplate() {}

  static StackRequest request(RpcParameters given, String token) {
    requireTemplate(given);
    Map<String, String> parameters = parameters(given);
    List<CopyTargetRequest> targets = targets(parameters);
    requireNoTurns(given, targets.size());
    return new StackRequest(
        given.required("StackName"),
        CopyRequest.of(token, given.required("RegionId"), targets)
            .imageId(Optional.of(required(parameters, "ImageId")))
            .transfer(optional(parameters, "Transfer"))
            .build(),
        stackTags(given),
        given.text("ResourceGroupId"),
        given.number("TimeoutInMinutes", Integer.MIN_VALUE, Integer.MAX_VALUE),
        given.flag("DisableRollback").orElse(false) ? OnFailure.KEEP : OnFailure.ROLL_BACK,
        parameters,
        given.text("TemplateBody"));
  }

  static UpdateStack update(RpcParameters given) {
    requireTemplate(given);
    return new UpdateStack(
        given.required("RegionId"),
        given.required("StackId"),
        given.number("TimeoutInMinutes", Integer.MIN_VALUE, Integer.MAX_VALUE),
        given
            .flag("DisableRollback")
            .map(disabled -> disabled ? OnFailure.KEEP : OnFailure.ROLL_BACK),
        parameters(given),
        given.text("TemplateBody"));
  }

  /**
   * Refuses a {@code Parallelism} below the number of copies. Sealift cannot honour such a limit,
   * because each region's queue decides when its copy starts.
   */
  private static void requireNoTurns(RpcParameters given, int copies) {
    int most = given.number("Parallelism", 0, Integer.MAX_VALUE).orElse(0);
    if (most != 0 && most < copies) {
      throw new RpcException(
          400,
          "UnsupportedParameter",
          "The parameter \"Parallelism\" is not supported by this service below the number of"
              + " destinations.");
    }
  }

  private static void requireTemplate(RpcParameters given) {
    Optional<String> id = given.text("TemplateId");
    Optional<String> body = given.text("TemplateBody");
    if (id.isPresent() == body.isPresent()) {
      throw invalid("TemplateBody or TemplateId: one of them must be given");
    }
    if (id.isPresent() && !id.get().equals(ID)) {
      throw new RpcException(
          404,
          "TemplateNotFound",
          "The Template could not be found; the only one is %s.".formatted(ID));
    }
    body.ifPresent(TemplateValidator::check);
  }

  private static Map<String, String> parameters(RpcParameters given) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (RpcParameters parameter : given.objects("Parameters")) {
      String key = parameter.text("ParameterKey").orElse("");
      if (!PARAMETERS.contains(key)) {
        throw new RpcException(
            400,
            "UnknownUserParameter",
            "Parameters: the template accepts only %s".formatted(String.join(", ", PARAMETERS)));
      }
      if (parameters.put(key, parameter.text("ParameterValue").orElse("")) != null) {
        throw invalid("Parameters: %s is given twice".formatted(key));
      }
    }
    if (parameters.values().stream().mapToInt(String::length).sum() > MAX_PARAMETERS) {
      throw invalid("Parameters: must have at most %d characters".formatted(MAX_PARAMETERS));
    }
    return parameters;
  }

  private static Optional<String> optional(Map<String, String> parameters, String key) {
    return Optional.ofNullable(parameters.get(key)).filter(value -> !value.isEmpty());
  }

  private static String required(Map<String, String> parameters, String key) {
    return optional(parameters, key)
        .orElseThrow(
            () ->
                new RpcException(
                    400,
                    "UserParameterMissing",
                    "The Parameter (%s) was not provided.".formatted(key)));
  }

  private static List<CopyTargetRequest> targets(Map<String, String> parameters) {
    JsonNode list = json("Destinations", required(parameters, "Destinations"));
    String name = required(parameters, "DestinationImageName");
    Optional<String> description = optional(parameters, "DestinationDescription");
    // The template passes the text "Null" for a missing resource group.
    Optional<String> group =
        optional(parameters, "ResourceGroupId").filter(id -> !id.equals("Null"));
    Map<String, String> tags = tags(parameters);
    List<CopyTargetRequest> targets = new ArrayList<>();
    if (!list.isArray()) {
      throw invalid("Destinations: must be a JSON array");
    }
    for (JsonNode each : list) {
      if (!each.isObject()
          || !each.path("DestinationRegionId").isTextual()
          || !each.propertyStream().map(Map.Entry::getKey).allMatch(DESTINATION_FIELDS::contains)) {
        throw invalid(
            "Destinations: each must be an object of " + String.join(", ", DESTINATION_FIELDS));
      }
      targets.add(
          new CopyTargetRequest(
              each.path("DestinationRegionId").asText(),
              flag(each.path("Encrypted")),
              text(each.path("KMSKeyId")),
              Optional.of(name),
              description,
              group,
              Optional.of(tags),
              Optional.empty(),
              text(each.path("BaseImageId"))));
    }
    return targets;
  }

  private static Optional<String> text(JsonNode node) {
    String text = node.asText("");
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  private static Optional<Boolean> flag(JsonNode node) {
    return switch (node.asText("").toLowerCase(Locale.ROOT)) {
      case "true" -> Optional.of(true);
      case "false" -> Optional.of(false);
      case "", "null" -> Optional.empty();
      default -> throw invalid("Destinations: Encrypted must be true or false");
    };
  }

  private static Map<String, String> tags(Map<String, String> parameters) {
    Optional<String> text = optional(parameters, "Tag");
    Map<String, String> tags = new LinkedHashMap<>();
    if (text.isEmpty()) {
      return tags;
    }
    JsonNode list = json("Tag", text.get());
    if (!list.isArray()) {
      throw invalid("Tag: must be a JSON array");
    }
    for (JsonNode each : list) {
      if (!each.path("Key").isTextual()
          || tags.put(each.path("Key").asText(), each.path("Value").asText("")) != null) {
        throw invalid("Tag: each must be an object with a unique Key and a Value");
      }
    }
    return tags;
  }

  private static JsonNode json(String parameter, String text) {
    try {
      return StrictJson.mapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw invalid(parameter + ": must be JSON");
    }
  }

  private static Map<String, String> stackTags(RpcParameters given) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (RpcParameters tag : given.objects("Tags")) {
      if (tags.put(tag.text("Key").orElse(""), tag.text("Value").orElse("")) != null) {
        throw invalid("Tags: each key must be unique");
      }
    }
    if (tags.size() > 20 || tags.containsKey("")) {
      throw invalid("Tags: must be at most 20, each with a key");
    }
    return tags;
  }

  static RpcException invalid(String message) {
    return new RpcException(400, "StackValidationFailed", message);
  }
}
