package io.sealift.agent.pull;

import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.grant.SourceDataKeyProvider;
import io.sealift.agent.grant.SourceManifestCache;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.SourceAgentSelector;

/** The agents of other regions, and the ways to get keys, manifests and blocks from them. */
public record SourceRegionClients(
    SourceAgentSelector agents,
    SourceDataKeyProvider grants,
    SourceManifestCache manifests,
    SourceControlPortClient control,
    BlockClient blocks,
    InboundLinks links) {}
