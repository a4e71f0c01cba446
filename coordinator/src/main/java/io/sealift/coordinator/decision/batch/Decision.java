package io.sealift.coordinator.decision.batch;

import java.util.function.Consumer;

/**
 * A single decision in a batch. If it fails, the other decisions of the batch continue.
 *
 * @param subject the input or object to decide, shown to operators: {@code sealift.commands-0@17},
 *     {@code task/t-1}
 * @param action makes the decision
 * @param onFailure called with the reason if {@code action} fails, to record the failure; may fail,
 *     too
 */
public record Decision(String subject, Runnable action, Consumer<String> onFailure) {
  /** Creates a decision without a failure handler, for periodic work that will run again anyway. */
  public static Decision repeated(String subject, Runnable action) {
    return new Decision(subject, action, reason -> {});
  }
}
