package io.sealift.api;

import io.sealift.copy.CopyJobId;
import io.sealift.copy.KeyId;
import java.util.Optional;

/**
 * An operation that has started.
 *
 * @param keyId the key that it creates or changes
 */
public record OperationAccepted(CopyJobId operationId, Optional<KeyId> keyId) {}
