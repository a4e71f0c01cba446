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
public record RebuildEvidenceReporter(Reporter delegate, HostAuthorizer authorizer)
    implements Reporter {
  @Override
  public void sendBestEffort(ReportMessage message) {
    delegate.sendBestEffort(message);
  }

  @Override
  public void publish(ReportMessage message) throws ReportFailedException {
    if (message instanceof ReportMessage.ManifestsRead manifestsRead) {
      for (SignedImage entry :
          authorizer.view().map(SiteView::imagesNamingHigherVersions).orElse(List.of())) {
        delegate.publish(
            new ReportMessage.NumberSeen(
                manifestsRead.agentId(), manifestsRead.region(), entry.text(), entry.signature()));
      }
      for (SignedRevocations revocations :
          authorizer.view().map(SiteView::revocations).orElse(List.of())) {
        delegate.publish(
            new ReportMessage.RevocationsSeen(
                manifestsRead.agentId(),
                manifestsRead.region(),
                revocations,
                authorizer
                    .announcedPosition()
                    .map(AnnouncedPosition::skipsJournal)
                    .filter(Boolean::booleanValue)));
      }
    }
    delegate.publish(message);
    if (message instanceof ReportMessage.ManifestPage page && page.head().epoch().isPresent()) {
      publishViewEntries(page);
    }
  }

  private void publishViewEntries(ReportMessage.ManifestPage page) throws ReportFailedException {
    List<ReportMessage.ViewEntry> entries =
        page.snapshots().stream()
            .flatMap(
                snapshot ->
                    authorizer.view().flatMap(view -> view.entryOf(snapshot.snapshotId())).stream())
            .distinct()
            .map(entry -> new ReportMessage.ViewEntry(entry.text(), entry.signature()))
            .toList();
    if (!entries.isEmpty()) {
      delegate.publish(new ReportMessage.ViewEntriesSeen(page.agentId(), page.region(), entries));
    }
  }

  @Override
  public Reporter withTrace(TraceParent trace) {
    return new RebuildEvidenceReporter(delegate.withTrace(trace), authorizer);
  }
}
