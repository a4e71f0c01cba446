package io.sealift.model;

/** Names one agent in the whole cluster: two regions may have agents of the same id. */
public record QualifiedAgentId(RegionId region, AgentId agentId) {}
