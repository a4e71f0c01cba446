package io.sealift.agent.diagnosis;

import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.NetworkChecks;
import java.time.Instant;
import java.util.List;

/** The doctor's checks that examine the agent's machine and its network. */
public interface MachineProbes {
  void startMachineChecks(CheckRunner checks, Instant now);

  void startNetworkChecks(CheckRunner checks, List<NetworkChecks.AgentAddress> sources);
}
