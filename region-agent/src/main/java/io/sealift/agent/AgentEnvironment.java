package io.sealift.agent;

import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;

/**
 * Everything that an agent gets from outside, apart from its settings and its files.
 *
 * @param runtime its time and its threads
 */
public record AgentEnvironment(RoleRuntime runtime) {
  /** Returns the environment of a real process. */
  static AgentEnvironment system(RegionAgentSettings settings, RoleMetricsRegistry telemetry) {
    return new AgentEnvironment(SystemRuntime.INSTANCE);
  }
}
