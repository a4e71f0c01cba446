package io.sealift.coordinator;

import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.engine.JournalMark;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.Generation;
import java.io.IOException;
import java.util.Optional;

/** Refuses to start a coordinator if its files or settings do not fit the journal. */
record StartChecks(
    CoordinatorSettings settings, ClusterView view, JournalMark mark, SecretSealer sealer) {
  void run() throws IOException {
    requireWholeJournal();
    requireOwnCluster();
    Optional<String> unknown =
        settings.unknownRegion(region -> view.read(state -> Region.of(state, region).isPresent()));
    if (unknown.isPresent()) {
      throw new IOException(unknown.get());
    }
  }

  /**
   * Refuses to start if the journal has lost records, because the rest would look like the whole
   * state.
   */
  private void requireWholeJournal() throws IOException {
    Optional<EngineClaim> claim =
        view.read(state -> state.find(EngineClaim.class, EngineClaim.KEY));
    Optional<String> problem =
        mark.problem(claim.map(EngineClaim::generation).orElse(Generation.NONE));
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
  }

  /**
   * Refuses to join a cluster if none of its secrets can be decrypted. As the owner, this
   * coordinator could not authenticate anyone.
   */
  private void requireOwnCluster() throws IOException {
    if (!sealer.fits(view.read(state -> state.all(Account.class, Account.KIND)))) {
      throw new IOException(
          ("coordinator.data-directory: %s cannot decrypt the secrets of the cluster at Kafka %s;"
                  + " copy the file from a coordinator of that cluster, or run sealift restore"
                  + " BACKUPS")
              .formatted(
                  new CoordinatorFiles(settings.dataDirectory()).secrets(),
                  settings.kafka().bootstrapServers()));
    }
  }
}
