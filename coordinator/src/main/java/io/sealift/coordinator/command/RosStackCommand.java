package io.sealift.coordinator.command;

import io.sealift.protocol.message.CopyRequest;
import java.util.Map;
import java.util.Optional;

/**
 * A command that creates, changes or deletes a stack. A stack is how the ROS (Resource
 * Orchestration Service) API represents a copy of one image to several regions.
 */
public sealed interface RosStackCommand extends Command {
  /**
   * Creates a stack (a multi-region copy of the ROS API), and starts its copies. Outcome: the
   * stack's id.
   */
  record CreateStack(StackRequest request) implements RosStackCommand {}

  /**
   * Changes the timeout and the rollback setting of a stack (a multi-region copy of the ROS API).
   * Outcome: the stack's id.
   *
   * @param parameters the template's parameters that the request names; they cannot change
   * @param template replaces the body of its template
   */
  record UpdateStack(
      String region,
      String stackId,
      Optional<Integer> timeoutMinutes,
      Optional<OnFailure> onFailure,
      Map<String, String> parameters,
      Optional<String> template)
      implements RosStackCommand {
    public UpdateStack {
      parameters = Map.copyOf(parameters);
    }
  }

  /**
   * Deletes a stack (a multi-region copy of the ROS API), and cancels its running copies. Outcome:
   * the stack's id.
   */
  record DeleteStack(String region, String stackId, KeptImages images) implements RosStackCommand {}

  /** Whether the finished images of a multi-region copy are kept when its ROS stack is deleted. */
  enum KeptImages {
    ALL,
    NONE
  }

  /** What happens to the other copies when one copy fails. */
  enum OnFailure {
    ROLL_BACK,
    KEEP
  }

  /**
   * The parameters of a new stack, which is a multi-region copy of the ROS API.
   *
   * @param copy the copies that the stack consists of
   * @param tags tags of the stack itself, not of its images
   * @param resourceGroup the resource group of the stack itself
   * @param timeoutMinutes copies that are unfinished after this time are cancelled
   * @param parameters the template's parameters, as the client sent them
   * @param template the body of its template, if the client sent one
   */
  record StackRequest(
      String name,
      CopyRequest copy,
      Map<String, String> tags,
      Optional<String> resourceGroup,
      Optional<Integer> timeoutMinutes,
      OnFailure onFailure,
      Map<String, String> parameters,
      Optional<String> template) {
    public StackRequest {
      tags = Map.copyOf(tags);
      parameters = Map.copyOf(parameters);
    }
  }
}
