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
  private final Path scratch;
  private final BucketClient bucket;
  private @Nullable Boolean hasConditions;
  private boolean refusesWrites;

  /**
   * Creates the S3 client, without sending a request.
   *
   * @param scratch the agent's directory for segments before their upload
   * @throws StoreException if no S3 client can be created from the settings of the bucket
   */
  public BucketStoreLocation(BucketSettings settings, Path scratch, MeterRegistry meters)
      throws StoreException {
    this.settings = settings;
    this.scratch = scratch;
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
      boolean unused = hasConditions();
    } catch (StoreException e) {
      if (e.code().isOutage() && BucketErrors.mistake(e).isPresent()) {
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

  private synchronized boolean hasConditions() throws StoreException {
    if (hasConditions == null) {
      try {
        hasConditions = ConditionalWriteProbe.holds(bucket);
      } catch (StoreException e) {
        refusesWrites = BucketErrors.refusal(e).isPresent();
        throw e;
      }
    }
    return hasConditions;
  }

  @Override
  public synchronized boolean fallBackToReading() throws StoreException {
    if (!refusesWrites || identity().isEmpty()) {
      return false;
    }
    // A read-only bucket cannot be tested for conditional writes. Assume that they work if it holds
    // a key ring, which is stored there only if they do.
    hasConditions = bucket.hasAny(ConditionalFileStorage.KEYS, name -> true);
    return true;
  }

  @Override
  public Optional<ConditionalFileStorage> sharedFiles() throws StoreException {
    return hasConditions() ? Optional.of(bucket) : Optional.empty();
  }

  @Override
  public boolean isEmpty() throws StoreException {
    return !bucket.hasAny(ObjectNames.SNAPSHOTS, name -> ObjectNames.snapshotOf(name).isPresent());
  }

  @Override
  public List<String> manifests() throws StoreException {
    return bucket.names(ObjectNames.SNAPSHOTS).stream()
        .filter(name -> ObjectNames.fileOf(name).equals(StoreLayout.MANIFEST))
        .toList();
  }

  @Override
  public Optional<byte[]> read(String name, int maxBytes) throws StoreException {
    return bucket.read(name, maxBytes).map(ConditionalFileStorage.Content::bytes);
  }

  @Override
  public void createMarker(byte[] content) throws StoreException {
    boolean unused =
        bucket.create(StoreLayout.MARKER, RequestBody.fromBytes(content), hasConditions());
  }

  @Override
  public void replaceMarker(byte[] content) throws StoreException {
    bucket.write(StoreLayout.MARKER, content);
  }

  @Override
  public SegmentStore open(long reserveBytes) throws StoreException {
    return new BucketStore(
        this,
        bucket,
        hasConditions(),
        new ScratchSpace(scratch, settings.scratchBytes(), reserveBytes));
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
