package io.sealift.coordinator.policy.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.coordinator.command.RosStackCommand.StackRequest;
import io.sealift.coordinator.command.RosStackCommand.UpdateStack;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Validates requests for a {@link RosStack}, the ROS API's form of a multi-region copy. {@link
 * CopyRequestValidator} validates the copies themselves.
 */
public record RosStackValidator(ClusterState state, AccountId account) {
  private static final Pattern NAME_PATTERN = Pattern.compile("[\\p{L}0-9][\\p{L}0-9_-]{0,254}");

  private static final int MIN_TIMEOUT_MINUTES = 10;
  private static final int MAX_TIMEOUT_MINUTES = 1440;

  /**
   * The maximum number of {@link RosStack} records of one account. Each can take 100 KB in the
   * memory of every coordinator.
   */
  private static final int MAX_STACKS = 200;

  /**
   * Validates the name, tags, timeout and resource group of a new {@link RosStack}. The copy
   * request in it is validated separately.
   *
   * @throws RefusedException with {@code INVALID_STACK}, {@code STACK_EXISTS}, {@code
   *     UNKNOWN_REGION} or {@code NO_SUCH_GROUP}
   */
  public void check(StackRequest request) {
    requireWellFormed(request);
    RequestFieldValidator.region("region", request.copy().region(), state.regions());
    if (state.references().hasStack(account, request.copy().region(), request.name())) {
      throw new RefusedException(RefusalReason.STACK_EXISTS, "StackName", request.name());
    }
    if (state.references().stackCount(account) >= MAX_STACKS) {
      throw invalid(
          "StackName",
          "the account has %d stacks, which is the limit; delete one and wait 15 minutes"
              .formatted(MAX_STACKS));
    }
    new AccountScopedLookup(state, account)
        .requireGroup("ResourceGroupId", request.resourceGroup());
  }

  private static void requireWellFormed(StackRequest request) {
    if (!NAME_PATTERN.matcher(request.name()).matches()) {
      throw invalid("StackName", "must be 1 to 255 letters, digits, - and _");
    }
    try {
      RequestFieldValidator.newTags("Tags", request.tags());
    } catch (RefusedException e) {
      // Convert the refusal, because the ROS API uses a single error code for all invalid fields.
      throw invalid(e.refusal().field(), e.refusal().text());
    }
    requireTimeout(request.timeoutMinutes());
  }

  private static void requireTimeout(Optional<Integer> timeoutMinutes) {
    int minutes = timeoutMinutes.orElse(MIN_TIMEOUT_MINUTES);
    if (minutes < MIN_TIMEOUT_MINUTES || minutes > MAX_TIMEOUT_MINUTES) {
      throw invalid("TimeoutInMinutes", "must be 10 to 1440");
    }
  }

  /**
   * Validates an update of a {@link RosStack}. The template parameters cannot change, because the
   * copies that they describe already exist.
   *
   * @throws RefusedException with {@code NO_SUCH_STACK}, {@code STACK_NOT_COMPLETE}, {@code
   *     INVALID_STACK} or {@code STACK_FIXED}
   */
  public static void checkUpdate(RosStack stack, CopyJob job, UpdateStack update) {
    if (stack.isDeleted()) {
      throw new RefusedException(RefusalReason.NO_SUCH_STACK, "StackId", stack.stackId());
    }
    if (job.state() != JobState.SUCCEEDED) {
      throw new RefusedException(RefusalReason.STACK_NOT_COMPLETE, "StackId", stack.stackId());
    }
    requireTimeout(update.timeoutMinutes());
    if (!update.parameters().isEmpty() && !update.parameters().equals(stack.parameters())) {
      throw new RefusedException(RefusalReason.STACK_FIXED, "Parameters");
    }
  }

  private static RefusedException invalid(String field, String text) {
    return new RefusedException(RefusalReason.INVALID_STACK, field, text);
  }

  public static String idOf(CopyJobId jobId) {
    return UUID.nameUUIDFromBytes((RosStack.KIND + jobId).getBytes(UTF_8)).toString();
  }

  /**
   * Returns the account's {@link RosStack} with this id. If a region is given, the stack must be in
   * it.
   *
   * @throws RefusedException with {@code NO_SUCH_STACK}
   */
  public RosStack requireStack(Optional<String> region, String stackId) {
    return state
        .find(RosStack.class, RosStack.KIND + stackId)
        .filter(stack -> stack.account().equals(account))
        .filter(stack -> region.isEmpty() || region.get().equals(stack.region().value()))
        .orElseThrow(() -> new RefusedException(RefusalReason.NO_SUCH_STACK, "StackId", stackId));
  }
}
