package io.sealift.protocol.message;

import io.sealift.model.SnapshotId;

/**
 * The reason why a part of a snapshot did not pass its check.
 *
 * @param damage true if a file is missing, altered or on a bad sector. False if the part could not
 *     be checked, for example because its key is disabled
 * @param reason one line for users
 */
public record SnapshotVerificationProblem(
    SnapshotId snapshotId, boolean damage, UntrustedText reason) {}
