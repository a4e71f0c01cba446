package io.sealift.protocol.message;

import io.sealift.model.FailureCode;
import java.util.Optional;

/** The state of a key in its region's key service. Only an enabled key wraps or unwraps. */
public enum KeyState {
  ENABLED("enabled", Optional.empty()),
  DISABLED("disabled", Optional.of(FailureCode.KEY_DISABLED)),
  PENDING_DELETION("scheduled for deletion", Optional.of(FailureCode.KEY_PENDING_DELETION));

  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // FailureCode never changes.
  private final Optional<FailureCode> failure;

  KeyState(String description, Optional<FailureCode> failure) {
    this.description = description;
    this.failure = failure;
  }

  /** Why work with a key in this state fails. Empty if the key can be used. */
  public Optional<FailureCode> failure() {
    return failure;
  }

  /** Returns the state as words that complete the sentence "the key is ...". */
  public String description() {
    return description;
  }

  /**
   * Returns the state after a scheduled deletion is cancelled: the former one, or disabled if that
   * is unknown.
   */
  public KeyState withoutDeletion(Optional<KeyState> formerState) {
    return this == ENABLED || (this == PENDING_DELETION && formerState.equals(Optional.of(ENABLED)))
        ? ENABLED
        : DISABLED;
  }
}
