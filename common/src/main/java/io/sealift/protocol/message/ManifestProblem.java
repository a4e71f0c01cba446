package io.sealift.protocol.message;

import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/**
 * Describes a stored snapshot whose manifest is missing or unreadable.
 *
 * @param code {@code SOURCE_GONE} if it has no manifest, {@code SOURCE_CORRUPT} if its manifest is
 *     damaged. With any other code, the snapshot may be intact
 * @param keyId the key that the manifest names, if that key is the problem. Not authenticated
 * @param keyVersion the version of that key that the manifest names
 */
public record ManifestProblem(
    SnapshotId snapshotId,
    FailureCode code,
    UntrustedText reason,
    Optional<KeyId> keyId,
    Optional<Integer> keyVersion) {}
