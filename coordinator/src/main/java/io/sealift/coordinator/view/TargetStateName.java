package io.sealift.coordinator.view;

import io.sealift.coordinator.state.TargetState;
import io.sealift.protocol.StrictJson;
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

  public static TargetStateName of(TargetState state) {
    return of(state.getClass());
  }

  public static TargetStateName of(Class<?> typeOfState) {
    return valueOf(StrictJson.nameOf(typeOfState).toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
