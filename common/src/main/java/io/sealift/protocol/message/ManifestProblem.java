package io.sealift.protocol.message;

import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/**
 * A snapshot in a store with a manifest that is missing or unreadable, and the reason in one line
 * for people.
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
