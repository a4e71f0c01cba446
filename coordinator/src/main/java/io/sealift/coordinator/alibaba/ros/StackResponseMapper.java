package io.sealift.coordinator.alibaba.ros;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.RosStack.Rollback;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.JobState;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts a {@link RosStack} and its copy job to the response fields of Alibaba Cloud's Resource
 * Orchestration Service (ROS).
 */
record StackResponseMapper(ClusterState state) {
  static final String RESOURCE_TYPE = "ALIYUN::ECS::CopyImage";
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss").withZone(ZoneOffset.UTC);

  String status(RosStack stack) {
    if (stack.isDeleted()) {
      return "DELETE_COMPLETE";
    }
    if (stack.rollback().equals(Optional.of(Rollback.DONE))) {
      boolean hasRemainingImages = targets(stack).stream().anyMatch(this::hasImage);
      return hasRemainingImages ? "CREATE_ROLLBACK_FAILED" : "CREATE_ROLLBACK_COMPLETE";
    }
    if (stack.rollback().isPresent() && firstFailure(stack).isPresent()) {
      return "CREATE_ROLLBACK_IN_PROGRESS";
    }
    return switch (job(stack).state()) {
      case RUNNING -> "CREATE_IN_PROGRESS";
      case SUCCEEDED -> stack.change().isPresent() ? "UPDATE_COMPLETE" : "CREATE_COMPLETE";
      case PARTIALLY_SUCCEEDED, FAILED, CANCELLED -> "CREATE_FAILED";
    };
  }

  private CopyJob job(RosStack stack) {
    return state.job(stack.jobId()).orElseThrow();
  }

  List<TargetCopy> targets(RosStack stack) {
    return state.targets(job(stack));
  }

  private boolean hasImage(TargetCopy target) {
    return target.image(state).isPresent();
  }

  private String statusReason(RosStack stack) {
    if (stack.change().isPresent()) {
      String operation = stack.isDeleted() ? "DELETE" : "UPDATE";
      return "Stack %s completed successfully".formatted(operation);
    }
    return firstFailure(stack)
        .orElse(
            job(stack).state() == JobState.SUCCEEDED
                ? "Stack CREATE completed successfully"
                : "Stack CREATE started");
  }

  /**
   * Returns the failure message of one of the {@link RosStack}'s copies. A failed copy is preferred
   * over a cancelled copy, because its message names the cause.
   */
  private Optional<String> firstFailure(RosStack stack) {
    return targets(stack).stream()
        .sorted(
            Comparator.comparing(target -> !(target.state() instanceof TargetState.CreateFailed)))
        .flatMap(target -> failure(target).stream())
        .findFirst();
  }

  private static Optional<String> failure(TargetCopy target) {
    if (target.state() instanceof TargetState.CreateFailed failed) {
      return Optional.of("%s: %s".formatted(target.region(), failed.reason()));
    }
    return target.state() instanceof TargetState.Cancelled
        ? Optional.of("%s: the copy was cancelled".formatted(target.region()))
        : Optional.empty();
  }

  private static String formatTime(Instant instant) {
    return TIME_FORMAT.format(instant);
  }

  ResponseFields summary(RosStack stack) {
    ResponseFields fields =
        new ResponseFields()
            .put("StackId", stack.stackId())
            .put("StackName", stack.name())
            .put("RegionId", stack.region().value())
            .put("Status", status(stack))
            .put("StatusReason", statusReason(stack))
            .put("CreateTime", formatTime(stack.createdAt()))
            .put("UpdateTime", formatTime(job(stack).finishedAt().orElse(stack.createdAt())))
            .put("DisableRollback", stack.rollback().isEmpty())
            .put("ResourceGroupId", stack.resourceGroup())
            .array("Tags", ResponseFields.pairs(stack.tags(), "Key", "Value"));
    stack.timeoutMinutes().ifPresent(minutes -> fields.put("TimeoutInMinutes", minutes));
    return fields;
  }

  ResponseFields details(RosStack stack) {
    Map<String, String> parameters = new TreeMap<>(stack.parameters());
    parameters.put("ALIYUN::Region", stack.region().value());
    return summary(stack)
        .put("DeletionProtection", "Disabled")
        .array("Parameters", ResponseFields.pairs(parameters, "ParameterKey", "ParameterValue"));
  }

  private String sourceImageId(RosStack stack) {
    return job(stack).sourceImage().map(ImageId::value).orElse("");
  }

  /**
   * Returns the {@code Outputs} of a {@code GetStack} response: the ids of the source image and of
   * its existing copies.
   */
  Stream<ResponseFields> outputs(RosStack stack) {
    List<String> copies =
        targets(stack).stream()
            .filter(this::hasImage)
            .flatMap(target -> target.imageId().stream())
            .map(ImageId::value)
            .toList();
    return Stream.of(
        new ResponseFields()
            .put("OutputKey", "CustomImageId")
            .put("Description", "The source image.")
            .put("OutputValue", sourceImageId(stack)),
        new ResponseFields()
            .put("OutputKey", "CopyImageIds")
            .put("Description", "The copies.")
            .array("OutputValue", copies));
  }

  ResponseFields resources(RosStack stack) {
    List<TargetCopy> targets = targets(stack);
    return new ResponseFields()
        .array(
            "Resources",
            IntStream.range(0, targets.size())
                .mapToObj(index -> resource(stack, targets.get(index), index)));
  }

  private ResponseFields resource(RosStack stack, TargetCopy target, int index) {
    return new ResponseFields()
        .put("LogicalResourceId", resourceName(index))
        .put("PhysicalResourceId", target.imageId().map(ImageId::value).orElse(""))
        .put("ResourceType", RESOURCE_TYPE)
        .put("Status", status(stack, target))
        .put("StatusReason", failure(target).orElse("state changed"))
        .put("CreateTime", formatTime(target.createdAt()))
        .put("UpdateTime", formatTime(job(stack).finishedAt().orElse(target.createdAt())))
        .put("StackId", stack.stackId())
        .put("StackName", stack.name());
  }

  static String resourceName(int index) {
    return "CopyImage[%d]".formatted(index);
  }

  private String status(RosStack stack, TargetCopy target) {
    if (target.state() instanceof TargetState.Available) {
      boolean rolledBack = stack.rollback().equals(Optional.of(Rollback.DONE)) && !hasImage(target);
      return rolledBack ? "DELETE_COMPLETE" : "CREATE_COMPLETE";
    }
    return target.state().isTerminal() ? "CREATE_FAILED" : "CREATE_IN_PROGRESS";
  }
}
