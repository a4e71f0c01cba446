package io.sealift.agent.pull;

import io.sealift.agent.grant.GrantedKeys;
import io.sealift.agent.grant.SourceClient;
import io.sealift.agent.grant.SourceManifests;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.SourceAgents;

/** The agents of other regions, and the ways to get keys, manifests and blocks from them. */
public record SourceRegionClients(
    SourceAgents agents,
    GrantedKeys grants,
    SourceManifests manifests,
    SourceClient control,
    BlockClient blocks,
    InboundLinks links) {}
