package io.sealift.protocol.api;

import io.sealift.protocol.message.StoreStatus;
import java.util.Optional;

/**
 * The kind and the health of a region's store.
 *
 * @param location a directory, or s3://BUCKET/PREFIX; only for administrators
 * @param singleAgentReason why the region can have only one agent
 * @param problem why an agent cannot use the store now
 * @param writeProblem why an agent cannot write, although it still serves
 */
public record StoreJson(
    StoreStatus.Kind kind,
    Optional<String> location,
    Optional<String> singleAgentReason,
    Optional<String> problem,
    Optional<String> writeProblem) {}
