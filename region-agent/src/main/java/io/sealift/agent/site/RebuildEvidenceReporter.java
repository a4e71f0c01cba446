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
 * numbers were used, which versions were released, and which rights were revoked. Thread-safe.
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
        next.publish(
            new ReportMessage.RevocationsSeen(
                end.agentId(),
                end.region(),
                list,
                access
                    .announced()
                    .map(AnnouncedPosition::skipsJournal)
                    .filter(Boolean::booleanValue)));
      }
    }
    next.publish(message);
    if (message instanceof ReportMessage.ManifestPage page && page.head().epoch().isPresent()) {
      publishViewEntries(page);
    }
  }

  private void publishViewEntries(ReportMessage.ManifestPage page) throws ReportFailedException {
    List<ReportMessage.ViewEntry> entries =
        page.snapshots().stream()
            .flatMap(
                found -> access.view().flatMap(view -> view.entryOf(found.snapshotId())).stream())
            .distinct()
            .map(entry -> new ReportMessage.ViewEntry(entry.text(), entry.signature()))
            .toList();
    if (!entries.isEmpty()) {
      next.publish(new ReportMessage.ViewEntriesSeen(page.agentId(), page.region(), entries));
    }
  }

  @Override
  public Reporter in(TraceParent trace) {
    return new RebuildEvidenceReporter(next.in(trace), access);
  }
}
