package io.sealift.protocol.message;

import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import java.util.Optional;

/**
 * Cancels a job through {@code sealift.copy-requests}, like {@code POST /v1/jobs/JOB/cancel}.
 *
 * @param cancel the id of the job. This field distinguishes the record from a {@link CopyRequest}
 * @param region only the target in this region; by default, all targets
 * @param requestToken echoed in the response. It is not used for deduplication, because cancelling
 *     is idempotent
 */
public record CancelRequest(
    CopyJobId cancel, Optional<RegionId> region, Optional<RequestToken> requestToken) {}
