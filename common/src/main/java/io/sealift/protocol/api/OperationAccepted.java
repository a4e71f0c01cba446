package io.sealift.protocol.api;

import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import java.util.Optional;

/**
 * An operation that has started.
 *
 * @param keyId the key that it creates or changes
 */
public record OperationAccepted(CopyJobId operationId, Optional<KeyId> keyId) {}
