package io.sealift.protocol.api;

import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.Endpoint;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;

/** An agent as users see it: the data that it registered with, without its public keys. */
@RecordBuilder
public record AgentJson(
    AgentId agentId,
    RegionId region,
    ProgramJson program,
    Endpoint blockEndpoint,
    Endpoint controlEndpoint,
    String certificateSha256,
    int slots,
    int freeSlots,
    long storeFreeBytes,
    long storeTotalBytes,
    String sealEngine,
    long sealBytesPerSecond,
    Instant at,
    boolean alive) {}
