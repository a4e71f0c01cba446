package io.sealift.agent.pull;

import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.grant.SourceDataKeyProvider;
import io.sealift.agent.grant.SourceManifestCache;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.SourceAgentSelector;

/** Bundles the clients that fetch keys, manifests and blocks from the agents of other regions. */
public record SourceRegionClients(
    SourceAgentSelector agents,
    SourceDataKeyProvider sourceKeys,
    SourceManifestCache manifests,
    SourceControlPortClient control,
    BlockClient blocks,
    InboundLinks links) {}
