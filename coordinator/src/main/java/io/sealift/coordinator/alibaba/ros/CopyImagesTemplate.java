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
import io.sealift.runtime.json.StrictJson;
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
  private static final String TEMPLATE_ID = "copy-images";

  // The limit for all parameter values together, in characters; enough for 64 destinations and 20
  // tags. It is needed because the journal and every coordinator's memory keep the values.
  private static final int MAX_PARAMETER_CHARACTERS = 32_768;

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

  static StackRequest toStackRequest(RpcParameters rpcParameters, String token) {
    requireTemplate(rpcParameters);
    Map<String, String> parameters = parameters(rpcParameters);
    List<CopyTargetRequest> targets = targets(parameters);
    requireFullParallelism(rpcParameters, targets.size());
    return new StackRequest(
        rpcParameters.required("StackName"),
        CopyRequest.of(token, rpcParameters.required("RegionId"), targets)
            .imageId(Optional.of(required(parameters, "ImageId")))
            .transfer(optional(parameters, "Transfer"))
            .build(),
        stackTags(rpcParameters),
        rpcParameters.text("ResourceGroupId"),
        rpcParameters.number("TimeoutInMinutes", Integer.MIN_VALUE, Integer.MAX_VALUE),
        rpcParameters.flag("DisableRollback").orElse(false) ? OnFailure.KEEP : OnFailure.ROLL_BACK,
        parameters,
        rpcParameters.text("TemplateBody"));
  }

  static UpdateStack toUpdateCommand(RpcParameters parameters) {
    requireTemplate(parameters);
    return new UpdateStack(
        parameters.required("RegionId"),
        parameters.required("StackId"),
        parameters.number("TimeoutInMinutes", Integer.MIN_VALUE, Integer.MAX_VALUE),
        parameters
            .flag("DisableRollback")
            .map(disabled -> disabled ? OnFailure.KEEP : OnFailure.ROLL_BACK),
        parameters(parameters),
        parameters.text("TemplateBody"));
  }

  /**
   * Refuses a {@code Parallelism} below the number of copies. Sealift cannot honour such a limit,
   * because each region's queue decides when its copy starts.
   */
  private static void requireFullParallelism(RpcParameters parameters, int copyCount) {
    int parallelism = parameters.number("Parallelism", 0, Integer.MAX_VALUE).orElse(0);
    if (parallelism != 0 && parallelism < copyCount) {
      throw new RpcException(
          400,
          "UnsupportedParameter",
          "The parameter \"Parallelism\" is not supported by this service below the number of"
              + " destinations.");
    }
  }

  private static void requireTemplate(RpcParameters parameters) {
    Optional<String> id = parameters.text("TemplateId");
    Optional<String> body = parameters.text("TemplateBody");
    if (id.isPresent() == body.isPresent()) {
      throw invalid("TemplateBody or TemplateId: one of them must be given");
    }
    if (id.isPresent() && !id.get().equals(TEMPLATE_ID)) {
      throw new RpcException(
          404,
          "TemplateNotFound",
          "The Template could not be found; the only one is %s.".formatted(TEMPLATE_ID));
    }
    body.ifPresent(TemplateValidator::check);
  }

  private static Map<String, String> parameters(RpcParameters rpcParameters) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (RpcParameters parameter : rpcParameters.objects("Parameters")) {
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
    if (parameters.values().stream().mapToInt(String::length).sum() > MAX_PARAMETER_CHARACTERS) {
      throw invalid(
          "Parameters: must have at most %d characters".formatted(MAX_PARAMETER_CHARACTERS));
    }
    return parameters;
  }

  private static Optional<String> optional(Map<String, String> parameters, String key) {
    return Optional.ofNullable(parameters.get(key)).filter(value -> !value.isEmpty());
  }

  private static String required(Map<String, String> parameters, String key) {
    return optional(parameters, key)
        .orElseThrow(() ->
            new RpcException(
                400,
                "UserParameterMissing",
                "The Parameter (%s) was not provided.".formatted(key)));
  }

  private static List<CopyTargetRequest> targets(Map<String, String> parameters) {
    JsonNode destinations = parseJson("Destinations", required(parameters, "Destinations"));
    String name = required(parameters, "DestinationImageName");
    Optional<String> description = optional(parameters, "DestinationDescription");
    // The template passes the text "Null" for a missing resource group.
    Optional<String> group =
        optional(parameters, "ResourceGroupId").filter(id -> !id.equals("Null"));
    Map<String, String> tags = tags(parameters);
    List<CopyTargetRequest> targets = new ArrayList<>();
    if (!destinations.isArray()) {
      throw invalid("Destinations: must be a JSON array");
    }
    for (JsonNode destination : destinations) {
      if (!destination.isObject()
          || !destination.path("DestinationRegionId").isTextual()
          || !destination
              .propertyStream()
              .map(Map.Entry::getKey)
              .allMatch(DESTINATION_FIELDS::contains)) {
        throw invalid(
            "Destinations: each must be an object of " + String.join(", ", DESTINATION_FIELDS));
      }
      targets.add(
          new CopyTargetRequest(
              destination.path("DestinationRegionId").asText(),
              flag(destination.path("Encrypted")),
              text(destination.path("KMSKeyId")),
              Optional.of(name),
              description,
              group,
              Optional.of(tags),
              Optional.empty(),
              text(destination.path("BaseImageId"))));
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
    JsonNode tagArray = parseJson("Tag", text.get());
    if (!tagArray.isArray()) {
      throw invalid("Tag: must be a JSON array");
    }
    for (JsonNode tag : tagArray) {
      if (!tag.path("Key").isTextual()
          || tags.put(tag.path("Key").asText(), tag.path("Value").asText("")) != null) {
        throw invalid("Tag: each must be an object with a unique Key and a Value");
      }
    }
    return tags;
  }

  private static JsonNode parseJson(String parameter, String text) {
    try {
      return StrictJson.mapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw invalid(parameter + ": must be JSON");
    }
  }

  private static Map<String, String> stackTags(RpcParameters parameters) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (RpcParameters tag : parameters.objects("Tags")) {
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
