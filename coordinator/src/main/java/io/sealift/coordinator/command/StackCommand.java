package io.sealift.coordinator.command;

import io.sealift.protocol.message.CopyRequest;
import java.util.Map;
import java.util.Optional;

/** A change of stacks. A stack copies one image to several regions. */
public sealed interface StackCommand extends Command {
  /** Copies an image to the destinations. Outcome: the stack's id. */
  record CreateStack(StackRequest request) implements StackCommand {}

  /**
   * Changes the timeout and the rollback of a stack. Outcome: the stack's id.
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
      implements StackCommand {
    public UpdateStack {
      parameters = Map.copyOf(parameters);
    }
  }

  /** Deletes a stack and cancels its running copies. Outcome: the stack's id. */
  record DeleteStack(String region, String stackId, KeptImages images) implements StackCommand {}

  /** Which finished images are kept when a stack is deleted. */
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
   * The parameters of a new stack.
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
