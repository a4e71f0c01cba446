package io.sealift.protocol.api;

import io.sealift.runtime.json.StrictJson;
import java.util.Locale;

/** The state of a target, as shown to users and in metrics. */
public enum TargetStateName {
  WAITING,
  PREFLIGHT,
  CREATING,
  COMMITTING,
  PAUSED,
  AVAILABLE,
  CREATE_FAILED,
  CANCELLED;

  /**
   * Returns the constant for the class that represents a target's state in the journal. They are
   * matched by the class's JSON type name, in upper case.
   */
  public static TargetStateName of(Class<?> stateClass) {
    return valueOf(StrictJson.nameOf(stateClass).toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
