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
  private static final int MAX_REMEMBERED = 10_000;

  private final TunnelAdmission rules;
  private final CoordinatorAuditLogger audits;
  private final AuthFailureLimiter failures;
  private final RoleRuntime runtime;
  private final Cache<List<String>, Boolean> recorded =
      Caffeine.newBuilder().maximumSize(MAX_REMEMBERED).executor(Runnable::run).build();

  public AuditedAdmission(
      TunnelAdmission rules,
      CoordinatorAuditLogger audits,
      AuthFailureLimiter failures,
      RoleRuntime runtime) {
    this.rules = rules;
    this.audits = audits;
    this.failures = failures;
    this.runtime = runtime;
  }

  @Override
  public TunnelGrant admit(TunnelRequest request, String challenge, String address)
      throws TunnelRefusedException, IOException {
    RequestAuditRecorder audit =
        audits.begin("GET " + TunnelRequest.PATH, runtime.ids().next(), Optional.of(address));
    try {
      TunnelGrant grant = rules.admit(request, challenge, address);
      if (recorded.asMap().put(List.of(grant.sourceAddress(), address), true) == null) {
        audit.addValue("caller", grant.caller());
        audit.addValue("sourceAddress", grant.sourceAddress());
        audit.markAsChange().accepted();
      }
      return grant;
    } catch (TunnelRefusedException e) {
      if (e.isDenial() && failures.count(address, runtime.instant())) {
        audit.deny();
        audit.refused(RefusalReason.UNAUTHENTICATED, RefusalReason.UNAUTHENTICATED.name());
      }
      throw e;
    }
  }
}
