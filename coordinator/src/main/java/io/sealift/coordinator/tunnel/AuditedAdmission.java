package io.sealift.coordinator.tunnel;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.coordinator.account.AuthFailureLimiter;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.audit.RequestAuditRecorder;
import io.sealift.net.tunnel.TunnelRequest;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Writes denied tunnels to the audit log. Kafka and the agent see only a caller's loopback address,
 * so it also records whose that is, once for each real address. Thread-safe.
 */
public final class AuditedAdmission implements TunnelAdmission {
  private static final int MAX_RECORDED_ADDRESSES = 10_000;

  private final TunnelAdmission admission;
  private final CoordinatorAuditLogger auditLogger;
  private final AuthFailureLimiter failureLimiter;
  private final RoleRuntime runtime;
  private final Cache<List<String>, Boolean> recordedAddresses =
      Caffeine.newBuilder().maximumSize(MAX_RECORDED_ADDRESSES).executor(Runnable::run).build();

  public AuditedAdmission(
      TunnelAdmission admission,
      CoordinatorAuditLogger auditLogger,
      AuthFailureLimiter failureLimiter,
      RoleRuntime runtime) {
    this.admission = admission;
    this.auditLogger = auditLogger;
    this.failureLimiter = failureLimiter;
    this.runtime = runtime;
  }

  @Override
  public TunnelGrant admit(TunnelRequest request, String challenge, String address)
      throws TunnelRefusedException, IOException {
    RequestAuditRecorder audit =
        auditLogger.begin("GET " + TunnelRequest.PATH, runtime.ids().next(), Optional.of(address));
    try {
      TunnelGrant grant = admission.admit(request, challenge, address);
      if (recordedAddresses.asMap().put(List.of(grant.sourceAddress(), address), true) == null) {
        audit.addValue("caller", grant.caller());
        audit.addValue("sourceAddress", grant.sourceAddress());
        audit.markAsChange().recordAccepted();
      }
      return grant;
    } catch (TunnelRefusedException e) {
      if (e.isDenial() && failureLimiter.recordFailure(address, runtime.instant())) {
        audit.markAsDenied();
        audit.recordRefused(RefusalReason.UNAUTHENTICATED, RefusalReason.UNAUTHENTICATED.name());
      }
      throw e;
    }
  }

  @Override
  public Optional<Long> relayRate() {
    return admission.relayRate();
  }
}
