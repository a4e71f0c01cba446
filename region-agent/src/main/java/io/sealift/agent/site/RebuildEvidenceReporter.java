package io.sealift.agent.site;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.Reporter;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.protocol.view.SignedImage;
import java.util.List;
import java.util.Optional;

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
      publishRevocations(manifestsRead);
    }
    delegate.publish(message);
    if (message instanceof ReportMessage.ManifestPage page) {
      publishViewEntries(page);
    }
  }

  private void publishRevocations(ReportMessage.ManifestsRead head) throws ReportFailedException {
    Optional<AnnouncedPosition> position = authorizer.announcedPosition();
    for (SignedRevocations list : authorizer.view().map(SiteView::revocations).orElse(List.of())) {
      publishRevocations(head, list, position.filter(AnnouncedPosition::skipsJournal).isPresent());
    }
    // An announced list has only the newest entries, so it cannot prove that nothing else was
    // revoked.
    for (SignedRevocations list : position.map(AnnouncedPosition::revocations).orElse(List.of())) {
      publishRevocations(head, list, true);
    }
  }

  private void publishRevocations(
      ReportMessage.ManifestsRead head, SignedRevocations list, boolean isIncomplete)
      throws ReportFailedException {
    delegate.publish(
        new ReportMessage.RevocationsSeen(head.agentId(), head.region(), list, isIncomplete));
  }

  private void publishViewEntries(ReportMessage.ManifestPage page) throws ReportFailedException {
    List<ReportMessage.ViewEntry> entries =
        page.snapshots().stream()
            .flatMap(snapshot ->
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
