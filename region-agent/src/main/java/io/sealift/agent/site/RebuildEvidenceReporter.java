package io.sealift.agent.site;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.Reporter;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.view.SignedImage;
import java.util.List;

/**
 * A reporter that also sends signed evidence from the site's view whenever a rebuild has read the
 * store's manifests. A head office that was restored from a backup thus learns which version
 * numbers were used and which rights were revoked. Thread-safe.
 */
public record RebuildEvidenceReporter(Reporter next, HostAuthorizer access) implements Reporter {
  @Override
  public void sendBestEffort(ReportMessage message) {
    next.sendBestEffort(message);
  }

  @Override
  public void publish(ReportMessage message) throws ReportFailedException {
    if (message instanceof ReportMessage.ManifestsRead end) {
      for (SignedImage entry :
          access.view().map(SiteView::namingHigherVersions).orElse(List.of())) {
        next.publish(
            new ReportMessage.NumberSeen(
                end.agentId(), end.region(), entry.text(), entry.signature()));
      }
      for (SignedRevocations list : access.view().map(SiteView::revocations).orElse(List.of())) {
        next.publish(new ReportMessage.RevocationsSeen(end.agentId(), end.region(), list));
      }
    }
    next.publish(message);
  }

  @Override
  public Reporter in(TraceParent trace) {
    return new RebuildEvidenceReporter(next.in(trace), access);
  }
}
