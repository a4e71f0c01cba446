package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.Optional;

/**
 * A certificate that the cluster uses.
 *
 * @param holder the process that uses the certificate, for example {@code agent south-1 of region
 *     south}
 * @param warnsFrom when {@code needsUser} becomes true
 * @param renews whether the cluster's own authority renews it
 * @param needsUser whether the certificate has expired, or expires within 30 days and its renewal
 *     is overdue or impossible
 */
public record CertificateJson(
    String holder,
    Optional<RegionId> region,
    Instant expiresAt,
    Instant warnsFrom,
    boolean renews,
    boolean needsUser) {}
