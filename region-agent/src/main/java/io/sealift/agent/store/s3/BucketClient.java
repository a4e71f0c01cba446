package io.sealift.agent.store.s3;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.StoreException;
import io.sealift.net.http.ByteRange;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.pagination.sync.SdkIterable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CopyObjectResult;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Sends a store's requests to its S3 server. Object names are relative to the store's prefix. Each
 * object is written by one request, so no upload can stay unfinished. Thread-safe.
 */
final class BucketClient implements ConditionalFileStorage, AutoCloseable {
  /** The maximum size of a file that is read whole. The largest such file is the key ring. */
  private static final int MAX_FILE_BYTES = 128 << 20;

  private static final int CONFLICT = 409;
  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  /** The timeout for small S3 requests, including retries. So a frozen server is noticed soon. */
  private static final Duration SMALL_REQUEST_TIMEOUT = Duration.ofSeconds(12);

  private static final int SMALL_REQUEST_BYTES = 4096;

  private final BucketUrl url;
  private final S3Client client;
  private final AtomicLong failedWrites = new AtomicLong();

  /**
   * Signals that the response to a conditional write was lost, so it is unknown whether the write
   * succeeded.
   */
  static final class LostResponseException extends IOException {
    LostResponseException() {
      super("an answer was lost");
    }
  }

  /** The name and modification time of one object in a bucket listing. */
  record Entry(String name, Instant writtenAt, long bytes) {}

  /** Some bytes of an object, and the length of the whole object. */
  record ObjectRange(ResponseInputStream<?> bytes, long objectBytes) {}

  /** A callback for each object of a bucket listing. */
  @FunctionalInterface
  interface Visitor {
    void visit(Entry entry) throws StoreException;
  }

  BucketClient(BucketSettings settings, MeterRegistry meters) throws StoreException {
    this.url = settings.url();
    this.client = S3Clients.create(settings, meters);
  }

  BucketUrl url() {
    return url;
  }

  @Override
  public Optional<Content> read(String name) throws StoreException {
    return read(name, MAX_FILE_BYTES);
  }

  /**
   * Reads the first {@code maxBytes} of an object, and silently drops the rest. Returns empty if
   * the object does not exist.
   */
  Optional<Content> read(String name, int maxBytes) throws StoreException {
    GetObjectRequest.Builder request = getRequest(name);
    if (maxBytes <= SMALL_REQUEST_BYTES) {
      request.overrideConfiguration(config -> config.apiCallTimeout(SMALL_REQUEST_TIMEOUT));
    }
    try (ResponseInputStream<GetObjectResponse> body = client.getObject(request.build())) {
      byte[] bytes = body.readNBytes(maxBytes);
      Long length = body.response().contentLength();
      if (bytes.length == maxBytes) {
        // Abort, because closing the body would read the rest of the object.
        body.abort();
      }
      if (length != null && bytes.length < Math.min(length, maxBytes)) {
        throw new EOFException("its answer ended early");
      }
      return Optional.of(new Content(bytes, Objects.toString(body.response().eTag(), "")));
    } catch (NoSuchKeyException e) {
      return Optional.empty();
    } catch (SdkException | IOException | UncheckedIOException e) {
      throw BucketErrors.of("read", url, e);
    }
  }

  /** Starts to read a range. Empty if the object does not exist, or ends before the range. */
  Optional<ObjectRange> read(String name, ByteRange range) throws StoreException {
    try {
      ResponseInputStream<GetObjectResponse> body =
          client.getObject(getRequest(name).range(range.toString()).build());
      Matcher contentRange =
          Pattern.compile("bytes %d-\\d+/(\\d{1,18})".formatted(range.first()))
              .matcher(String.valueOf(body.response().contentRange()));
      if (contentRange.matches()) {
        return Optional.of(new ObjectRange(body, Long.parseLong(contentRange.group(1))));
      }
      body.abort();
      if (Objects.equals(body.response().contentLength(), 0L)) {
        return Optional.empty();
      }
      throw BucketErrors.of("read", url, new IOException("it sent another range"));
    } catch (SdkException e) {
      if (e instanceof NoSuchKeyException || status(e) == RANGE_NOT_SATISFIABLE) {
        return Optional.empty();
      }
      throw BucketErrors.of("read", url, e);
    }
  }

  private GetObjectRequest.Builder getRequest(String name) {
    return GetObjectRequest.builder().bucket(url.bucket()).key(url.key(name));
  }

  void write(String name, byte[] bytes) throws StoreException {
    try {
      client.putObject(putRequest(name).build(), RequestBody.fromBytes(bytes));
    } catch (SdkException e) {
      throw recordWriteFailure("write to", e);
    }
  }

  /**
   * Writes a new object. Returns false if it exists.
   *
   * @param isConditional false if the server lacks conditional writes; an existing object is then
   *     overwritten
   */
  boolean create(String name, RequestBody body, boolean isConditional) throws StoreException {
    return send(
        isConditional ? putRequest(name).ifNoneMatch("*") : putRequest(name),
        body,
        Set.of(PRECONDITION_FAILED));
  }

  /** Lets the server copy an object. */
  void copy(String from, String to) throws StoreException {
    try {
      CopyObjectResult result =
          client
              .copyObject(request ->
                  request
                      .sourceBucket(url.bucket())
                      .sourceKey(url.key(from))
                      .destinationBucket(url.bucket())
                      .destinationKey(url.key(to)))
              .copyObjectResult();
      if (result == null || result.eTag() == null) {
        // A server that does not know the header has taken the request for the PUT of no bytes.
        delete(to);
        throw BucketErrors.of("copy within", url, new IOException("it ignores CopyObject"));
      }
    } catch (SdkException e) {
      throw BucketErrors.of("copy within", url, e);
    }
  }

  /** Whether the object exists and is not empty. Transfers one byte of it. */
  boolean hasBytes(String name) throws StoreException {
    Optional<ObjectRange> first = read(name, new ByteRange(0, 1));
    if (first.isPresent()) {
      try (InputStream body = first.get().bytes()) {
        body.skipNBytes(1);
      } catch (SdkException | IOException | UncheckedIOException e) {
        throw BucketErrors.of("read", url, e);
      }
    }
    return first.isPresent();
  }

  @Override
  public boolean replace(String name, Optional<String> expectedVersion, byte[] bytes)
      throws StoreException {
    RequestBody body = RequestBody.fromBytes(bytes);
    return send(
        expectedVersion.isEmpty()
            ? putRequest(name).ifNoneMatch("*")
            : putRequest(name).ifMatch(expectedVersion.get()),
        body,
        Set.of(PRECONDITION_FAILED, CONFLICT));
  }

  /**
   * Sends a PUT, and returns false if the response status is in {@code conflictStatuses}. After a
   * conflict, the object's state is unknown, so the caller must read it again.
   */
  private boolean send(
      PutObjectRequest.Builder request, RequestBody body, Set<Integer> conflictStatuses)
      throws StoreException {
    try {
      client.putObject(request.build(), body);
      return true;
    } catch (SdkException e) {
      if (!conflictStatuses.contains(status(e))) {
        throw recordWriteFailure("write to", e);
      }
      if (e.numAttempts() != null && e.numAttempts() > 1) {
        // The SDK has retried, so the outcome is unknown: the precondition may have failed only
        // because the first try succeeded.
        throw recordWriteFailure("write to", new LostResponseException());
      }
      return false;
    }
  }

  private StoreException recordWriteFailure(String action, Exception cause) {
    failedWrites.incrementAndGet();
    return BucketErrors.of(action, url, cause);
  }

  /** How many writes and deletions have failed. */
  long failedWrites() {
    return failedWrites.get();
  }

  private PutObjectRequest.Builder putRequest(String name) {
    return PutObjectRequest.builder().bucket(url.bucket()).key(url.key(name));
  }

  static int status(@Nullable Throwable error) {
    return error instanceof S3Exception s3Error ? s3Error.statusCode() : 0;
  }

  /** Deletes the object, if it exists. */
  void delete(String name) throws StoreException {
    try {
      client.deleteObject(request -> request.bucket(url.bucket()).key(url.key(name)));
    } catch (SdkException e) {
      if (!(e instanceof S3Exception s3Error && BucketErrors.code(s3Error).equals("NoSuchKey"))) {
        throw recordWriteFailure("delete from", e);
      }
    }
  }

  /**
   * Visits the objects whose names start with the prefix, folder by folder. Costs one request per
   * 1,000 objects.
   */
  void list(String prefix, Visitor visitor) throws StoreException {
    try {
      for (S3Object object : objects(prefix)) {
        visitor.visit(
            new Entry(
                object.key().substring(url.key("").length()),
                object.lastModified(),
                object.size()));
      }
    } catch (SdkException e) {
      throw BucketErrors.of("list", url, e);
    }
  }

  List<String> names(String prefix) throws StoreException {
    List<String> names = new ArrayList<>();
    list(prefix, entry -> names.add(entry.name()));
    return names;
  }

  /**
   * Checks the bucket by listing one object with a short timeout, so a silent server is noticed
   * soon.
   */
  void requireListable() throws StoreException {
    try {
      client.listObjectsV2(request ->
          request
              .bucket(url.bucket())
              .prefix(url.key(ObjectNames.SNAPSHOTS_PREFIX))
              .maxKeys(1)
              .overrideConfiguration(config -> config.apiCallTimeout(SMALL_REQUEST_TIMEOUT)));
    } catch (SdkException e) {
      throw BucketErrors.of("list", url, e);
    }
  }

  /**
   * Returns the id of a lifecycle rule that would delete the store's objects. Empty if there is
   * none, or if the rules cannot be read: that S3 permission is optional.
   */
  Optional<String> expiringRule() throws StoreException {
    try {
      return client
          .getBucketLifecycleConfiguration(request ->
              request
                  .bucket(url.bucket())
                  .overrideConfiguration(config -> config.apiCallTimeout(SMALL_REQUEST_TIMEOUT)))
          .rules()
          .stream()
          .filter(rule -> LifecycleRules.deletesBelow(rule, url.key("")))
          .findFirst()
          .map(rule -> Objects.toString(rule.id(), ""));
    } catch (SdkException e) {
      if (BucketErrors.permanentProblem(e).isEmpty()
          && status(e) != HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
        throw BucketErrors.of("read the lifecycle rules of", url, e);
      }
      return Optional.empty();
    }
  }

  /** Whether any object under the prefix has a name that matches the predicate. */
  boolean hasAny(String prefix, Predicate<String> nameFilter) throws StoreException {
    try {
      return objects(prefix).stream()
          .anyMatch(object -> nameFilter.test(object.key().substring(url.key("").length())));
    } catch (SdkException e) {
      throw BucketErrors.of("list", url, e);
    }
  }

  private SdkIterable<S3Object> objects(String prefix) {
    return client
        .listObjectsV2Paginator(request -> request.bucket(url.bucket()).prefix(url.key(prefix)))
        .contents();
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
