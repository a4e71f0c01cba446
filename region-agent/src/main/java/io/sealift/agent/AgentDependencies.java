package io.sealift.agent;

import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.server.HostHandler;

/** The parts that an agent creates before its {@link AgentServices}. */
record AgentDependencies(Kms kms, Reporter reporter, HostHandler hosts) {}
