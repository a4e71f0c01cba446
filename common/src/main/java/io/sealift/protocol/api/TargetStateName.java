package io.sealift.protocol.api;

import io.sealift.protocol.message.StrictJson;
import java.util.Locale;

/** The names of target states for users and gauges. */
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
   * Returns the constant that corresponds to a record class with which the journal stores a
   * target's state.
   */
  public static TargetStateName of(Class<?> typeOfState) {
    return valueOf(StrictJson.nameOf(typeOfState).toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
