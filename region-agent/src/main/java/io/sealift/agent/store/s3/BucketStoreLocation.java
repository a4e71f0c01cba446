package io.sealift.agent.store.s3;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreLocation;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.TextSanitizer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;

/** A bucket that holds a store, or will hold one. */
public final class BucketStoreLocation implements StoreLocation {
  private final BucketSettings settings;
  private final Path scratchDirectory;
  private final BucketClient bucket;
  private @Nullable Boolean hasConditionalWrites;
  private boolean refusesWrites;

  /**
   * Creates the S3 client, without sending a request.
   *
   * @param scratchDirectory the agent's directory for segments before their upload
   * @throws StoreException if no S3 client can be created from the settings of the bucket
   */
  public BucketStoreLocation(BucketSettings settings, Path scratchDirectory, MeterRegistry meters)
      throws StoreException {
    this.settings = settings;
    this.scratchDirectory = scratchDirectory;
    this.bucket = new BucketClient(settings, meters);
  }

  @Override
  public void check(AgentId agentId) throws StoreException {
    try {
      // List the bucket before writing to it, because some servers create a missing bucket at the
      // first write.
      bucket.requireListable();
      requireNoExpiry();
      StoreIdentityFile.requireCurrentFormat(this);
      var _ = hasConditionalWrites();
    } catch (StoreException e) {
      if (e.code().isOutage() && BucketErrors.permanentProblem(e).isPresent()) {
        throw new StoreException(FailureCode.STORE_FAILED, String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
  }

  private void requireNoExpiry() throws StoreException {
    Optional<String> rule = bucket.expiringRule();
    if (rule.isPresent()) {
      throw new StoreException(
          FailureCode.STORE_FAILED,
          "cannot use %s: its lifecycle rule \"%s\" would delete images and keys; remove the rule"
              .formatted(this, TextSanitizer.of(rule.get())));
    }
  }

  private synchronized boolean hasConditionalWrites() throws StoreException {
    if (hasConditionalWrites == null) {
      try {
        hasConditionalWrites = ConditionalWriteProbe.isSupported(bucket);
      } catch (StoreException e) {
        refusesWrites = BucketErrors.writeRefusal(e).isPresent();
        throw e;
      }
    }
    return hasConditionalWrites;
  }

  @Override
  public synchronized boolean fallBackToReading() throws StoreException {
    if (!refusesWrites || identity().isEmpty()) {
      return false;
    }
    // A read-only bucket cannot be tested for conditional writes. Assume that they work if it holds
    // a key ring, which is stored there only if they do.
    hasConditionalWrites = bucket.hasAny(ConditionalFileStorage.KEYS_PREFIX, name -> true);
    return true;
  }

  @Override
  public Optional<ConditionalFileStorage> sharedFiles() throws StoreException {
    return hasConditionalWrites() ? Optional.of(bucket) : Optional.empty();
  }

  @Override
  public boolean isEmpty() throws StoreException {
    return !bucket.hasAny(
        ObjectNames.SNAPSHOTS_PREFIX, name -> ObjectNames.snapshotOf(name).isPresent());
  }

  @Override
  public List<String> manifestNames() throws StoreException {
    return bucket.names(ObjectNames.SNAPSHOTS_PREFIX).stream()
        .filter(name -> ObjectNames.fileOf(name).equals(StoreLayout.MANIFEST_FILE))
        .toList();
  }

  @Override
  public Optional<byte[]> read(String name, int maxBytes) throws StoreException {
    return bucket.read(name, maxBytes).map(ConditionalFileStorage.Content::bytes);
  }

  @Override
  public void createIdentityFile(byte[] content) throws StoreException {
    var _ =
        bucket.create(
            StoreLayout.IDENTITY_FILE, RequestBody.fromBytes(content), hasConditionalWrites());
  }

  @Override
  public void replaceIdentityFile(byte[] content) throws StoreException {
    bucket.write(StoreLayout.IDENTITY_FILE, content);
  }

  @Override
  public SegmentStore open(long reserveBytes) throws StoreException {
    return new BucketStore(
        this,
        bucket,
        hasConditionalWrites(),
        new ScratchSpace(scratchDirectory, settings.scratchBytes(), reserveBytes));
  }

  @Override
  public String advice() {
    return "name the region's bucket and prefix in s3.url";
  }

  @Override
  public String toString() {
    return settings.url().toString();
  }

  @Override
  public void close() {
    bucket.close();
  }
}
