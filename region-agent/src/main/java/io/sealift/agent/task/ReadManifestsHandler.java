package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.kms.KeyCatalog;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage.ManifestsRead;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WrappedKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all snapshots in the store. Reports each snapshot that has an authentic manifest, and for
 * every other one why it was skipped. Changes nothing.
 */
public record ReadManifestsHandler(
    SegmentStore store, KeyCatalog catalog, CommittedSnapshots committedSnapshots)
    implements TaskHandler<TaskMessage.ReadManifests> {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReadManifestsHandler.class);

  @Override
  public ManifestsRead run(AttemptContext context, TaskMessage.ReadManifests task)
      throws FailureException, ReportFailedException {
    ManifestReportBatcher batcher = new ManifestReportBatcher(context, task.after());
    Map<KeyId, KeyDescription> keys = new HashMap<>();
    for (KeyDescription key : catalog.list()) {
      keys.put(key.keyId(), key);
      batcher.add(key);
    }
    List<SnapshotId> snapshots =
        store.snapshots().stream()
            .filter(id -> task.after().isEmpty() || id.compareTo(task.after().get()) > 0)
            .sorted()
            .toList();
    for (SnapshotId snapshot : snapshots) {
      context.check();
      try {
        batcher.add(read(context, snapshot, keys));
      } catch (StoreException e) {
        // If the whole store hangs or is unmounted, fail the attempt instead of reporting this
        // snapshot as damaged.
        if (e.code() == FailureCode.STALLED || !store.isMounted()) {
          throw e;
        }
        store.requireAvailable(e);
        batcher.add(problem(snapshot, codeOf(e), e, Optional.empty()));
      } catch (KmsException e) {
        if (e.code().retryable()) {
          throw e;
        }
        batcher.add(problem(snapshot, e.code(), e, committedSnapshots.keyOf(snapshot)));
      }
    }
    return batcher.finish();
  }

  private DiscoveredSnapshot read(
      AttemptContext context, SnapshotId snapshot, Map<KeyId, KeyDescription> keys)
      throws FailureException {
    byte[] file =
        store
            .manifest(snapshot)
            .orElseThrow(() ->
                new StoreException(
                    FailureCode.SOURCE_GONE,
                    "it has no manifest: its copy or import was not finished"));
    try (UnlockedSnapshot unlocked = committedSnapshots.open(snapshot)) {
      Manifest manifest = unlocked.manifest();
      @Nullable KeyDescription key = keys.get(manifest.wrappedKey().keyId());
      if (key == null) {
        // The key just opened the snapshot, so it is newer than the key list. Fail to get a retry.
        throw new KmsException(
            FailureCode.KEY_SERVICE_UNAVAILABLE,
            "key %s is new".formatted(manifest.wrappedKey().keyId()));
      }
      return new DiscoveredSnapshot(
          manifest.geometry(),
          unlocked.hashes().digest(),
          new PreparedSnapshot(snapshot, manifest.sealId(), manifest.wrappedKey()),
          referenceTo(key),
          key.owner(),
          manifest.committedAs(file, store.hasHardLinks()),
          manifest
              .openCatalog(unlocked.dataKey())
              .orElseThrow(() ->
                  new StoreException(
                      FailureCode.SOURCE_CORRUPT, "its catalogue entry cannot be decrypted")),
          findDamage(context, manifest).map(UntrustedText::new));
    }
  }

  // Refers to a customer key by its id, and to a region's built-in key by its alias, which is
  // stored as its description.
  private static KeyReference referenceTo(KeyDescription key) {
    return key.owner().isPresent()
        ? KeyReference.of(key.keyId())
        : new KeyReference(key.description());
  }

  /**
   * Checks that the manifest's segment files exist and have the expected lengths, without reading
   * their content. Returns the problem, if any.
   */
  private Optional<String> findDamage(AttemptContext context, Manifest manifest)
      throws FailureException {
    try {
      for (SegmentReceipt receipt : manifest.segments()) {
        context.check();
        for (SegmentReceipt.File file : receipt.files()) {
          committedSnapshots.openFile(manifest.snapshotId(), file).close();
        }
      }
      return Optional.empty();
    } catch (StoreException e) {
      if (e.code() == FailureCode.SOURCE_GONE
          || e.code() == FailureCode.STALLED
          || !store.isMounted()) {
        throw e;
      }
      store.requireAvailable(e);
      return e.isDamage() ? Optional.of(String.valueOf(e.getMessage())) : Optional.empty();
    }
  }

  private static FailureCode codeOf(StoreException cause) {
    if (cause.code() == FailureCode.SOURCE_GONE || cause.code() == FailureCode.NEEDS_UPGRADE) {
      return cause.code();
    }
    return cause.isDamage() ? FailureCode.SOURCE_CORRUPT : FailureCode.STORE_FAILED;
  }

  private static ManifestProblem problem(
      SnapshotId snapshot, FailureCode code, FailureException cause, Optional<WrappedKey> key) {
    String reason = String.valueOf(cause.getMessage());
    LOGGER
        .atWarn()
        .addKeyValue("snapshotId", snapshot)
        .addKeyValue("reason", reason)
        .log("snapshot skipped");
    return new ManifestProblem(
        snapshot,
        code,
        new UntrustedText(reason),
        key.map(WrappedKey::keyId),
        key.map(WrappedKey::keyVersion));
  }
}
