package io.sealift.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.KeyId;
import java.util.Optional;

/**
 * An operation that has started.
 *
 * @param keyId the key that it creates or changes
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record OperationAccepted(CopyJobId operationId, Optional<KeyId> keyId) {}
