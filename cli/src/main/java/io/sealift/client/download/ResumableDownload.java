package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.net.http.HttpCall;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.DiskReserve;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Downloads one file over HTTP. Resumes after a broken connection, and also when the same command
 * is run again. The file stays on disk until {@link #delete}, and is locked until {@link #close}.
 * Confined to one thread.
 */
public final class ResumableDownload implements AutoCloseable {
  private static final String VALUE_FILE = "answer";
  private static final Pattern RANGE =
      Pattern.compile("bytes ([0-9]{1,18})-[0-9]{1,18}/([0-9]{1,18})");
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int MAX_NAME_LENGTH = 150;

  private final DownloadUrl url;
  private final Optional<Checksum> expectedChecksum;
  private final DownloadDirectory directory;
  private final HttpDownloadClient client;
  private final long maxBytes;
  private final Consumer<String> messages;
  private final Path entryDirectory;
  private Optional<FileChannel> lock = Optional.empty();

  /** Whether the file was resumed, and so combines bytes of several responses. */
  private boolean isResumed;

  private long receivedBytes;

  /**
   * Prepares a download, and sends nothing yet.
   *
   * @param maxBytes the maximum file size
   * @param messages receives messages for the user
   */
  public ResumableDownload(
      DownloadUrl downloadUrl,
      Optional<Checksum> expectedChecksum,
      DownloadDirectory directory,
      HttpDownloadClient client,
      long maxBytes,
      Consumer<String> messages) {
    this.url = downloadUrl;
    this.expectedChecksum = expectedChecksum;
    this.directory = directory;
    this.client = client;
    this.maxBytes = maxBytes;
    this.messages = messages;
    // A presigned URL's query changes each time, so omit it from the cache key if a checksum
    // identifies the file.
    String url = downloadUrl.target().toString();
    this.entryDirectory =
        directory.entry(expectedChecksum.isPresent() ? url.split("\\?", 2)[0] : "unchecked " + url);
  }

  public Path file() {
    String name = url.fileName().replaceAll("[^A-Za-z0-9._+-]", "_");
    String truncatedName = name.substring(Math.max(0, name.length() - MAX_NAME_LENGTH));
    return entryDirectory.resolve(
        truncatedName.isEmpty() || truncatedName.startsWith(".")
            ? "download" + truncatedName
            : truncatedName);
  }

  /**
   * Downloads the missing bytes, and checks the checksum. A file with a wrong one is deleted.
   *
   * @throws CommandFailure with {@code NOT_FOUND} for HTTP 404 or 410; {@code REFUSED} for a wrong
   *     checksum, an oversized file, denied access or a concurrent download; {@code FAILED} if
   *     retries or writes fail
   */
  public void fetch(ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    lock = directory.lock(entryDirectory);
    if (lock.isEmpty()) {
      throw HttpDownloadClient.failure(
          ExitCode.REFUSED, url, "another import uses this download; wait until it ends");
    }
    receive(display);
    if (expectedChecksum.isEmpty()) {
      return;
    }
    Checksum actual = expectedChecksum.get().compute(file(), display);
    if (!actual.equals(expectedChecksum.get()) && isResumed) {
      messages.accept("download: the continued file has the wrong checksum; starting again");
      Files.delete(file());
      receive(display);
      actual = expectedChecksum.get().compute(file(), display);
    }
    if (!actual.equals(expectedChecksum.get())) {
      delete();
    }
    expectedChecksum.get().require(actual, url.toString());
  }

  private void receive(ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    long startNanos = System.nanoTime();
    receivedBytes = 0;
    try (PartialDownload partial =
        new PartialDownload(file(), expectedChecksum.map(Checksum::toString).orElse(""))) {
      isResumed = partial.size() > 0;
      if (expectedChecksum.isEmpty() || partial.size() != partial.total()) {
        long _ = client.withRetries(url, partial::size, () -> attempt(partial, display));
      }
    } catch (UncheckedIOException e) {
      delete();
      throw HttpDownloadClient.failure(
          ExitCode.FAILED,
          url,
          "cannot write in %s: %s; --temp-dir names another directory"
              .formatted(entryDirectory, Objects.requireNonNull(e.getCause()).getMessage()));
    } catch (CommandFailure e) {
      if (Files.size(file()) == 0) {
        delete();
      }
      throw e;
    }
    if (receivedBytes > 0) {
      messages.accept(
          "Downloaded %s: %s"
              .formatted(
                  url,
                  QuantityFormat.bytesAtRate(
                      receivedBytes, Duration.ofNanos(System.nanoTime() - startNanos))));
    }
  }

  /**
   * Makes one download attempt, resuming with a range request if possible. Returns the file's total
   * size.
   */
  private long attempt(PartialDownload partial, ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    if (partial.size() > 0 && (expectedChecksum.isPresent() || !partial.validator().isEmpty())) {
      // Asks again for the last known byte, so that the range is valid even if the file is already
      // complete.
      Map<String, String> headers =
          new HashMap<>(Map.of("Range", "bytes=%d-".formatted(partial.size() - 1)));
      // Send If-Range only if no checksum is expected: mirrors have different ETags for the same
      // file, and the checksum detects a changed file anyway.
      if (expectedChecksum.isEmpty()) {
        headers.put("If-Range", partial.validator());
      }
      try (HttpCall call = client.get(url, headers)) {
        if (call.status() != HttpURLConnection.HTTP_PARTIAL
            && call.status() != RANGE_NOT_SATISFIABLE
            && call.header("Content-Range").isEmpty()) {
          return downloadFromStart(call, partial, display);
        }
        long total = totalIfResumable(call, partial);
        if (total >= 0) {
          isResumed = true;
          messages.accept("download: continuing after " + QuantityFormat.bytes(partial.size()));
          return appendBody(call, 1, total, partial, display);
        }
      }
    }
    try (HttpCall call = client.get(url, Map.of())) {
      return downloadFromStart(call, partial, display);
    }
  }

  /**
   * Returns the file's total size if the response correctly resumes the partial download, or else
   * -1. Checks the headers itself, because some servers ignore {@code If-Range}.
   */
  private long totalIfResumable(HttpCall call, PartialDownload partial) {
    Matcher range = RANGE.matcher(call.header("Content-Range"));
    if (call.status() != HttpURLConnection.HTTP_PARTIAL || !range.matches()) {
      return -1;
    }
    long total = Long.parseLong(range.group(2));

    boolean isResumable =
        Long.parseLong(range.group(1)) == partial.size() - 1
            && (partial.total() < 0 ? total >= partial.size() : total == partial.total())
            && (expectedChecksum.isPresent() || validator(call).equals(partial.validator()));
    return isResumable ? total : -1;
  }

  /**
   * Returns the validator for {@code If-Range}: a strong ETag, or else {@code Last-Modified}. A
   * weak ETag does not guarantee equal bytes.
   */
  private static String validator(HttpCall call) {
    String etag = call.header("ETag");
    String validator =
        etag.isEmpty() || etag.startsWith("W/") ? call.header("Last-Modified") : etag;
    return validator.matches("[ -~]{1,500}") ? validator : "";
  }

  private long downloadFromStart(HttpCall call, PartialDownload partial, ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    HttpDownloadClient.requireStatus(url, call, HttpURLConnection.HTTP_OK);
    if (expectedChecksum.isEmpty() && call.length() < 0 && !call.isChunked()) {
      throw refused(
          "the server does not tell the size, so a cut file would look whole; use --checksum");
    }
    if (expectedChecksum.isEmpty()
        && call.header("Content-Type")
            .matches("(?is)(text|application)/(.*\\+)?(html|json|xml)\\b.*")) {
      throw refused(
          "the server sent a web page or a message, not a disk; check the URL, or use --checksum");
    }
    // Refuse an encoded body, except for .gz and .zst files: some servers declare the file's own
    // compression as Content-Encoding.
    if (!call.header("Content-Encoding").matches("(?i)|identity|aws-chunked|utf-?8")
        && !url.fileName().matches("(?is).*\\.(gz|zst)")) {
      throw refused(
          "the server sends it with a Content-Encoding; download it with curl --compressed");
    }
    if (partial.size() > 0) {
      messages.accept(
          "download: the file has changed, or the server cannot continue; starting again");
    }
    isResumed = false;
    partial.restart(validator(call), call.length());
    return appendBody(call, 0, call.length(), partial, display);
  }

  /**
   * Appends the response body to the partial file, and returns the file's size.
   *
   * @param overlapBytes how many leading bytes of the body to skip, because the file already has
   *     them
   * @param total the size of the whole file, or -1
   */
  private long appendBody(
      HttpCall call, int overlapBytes, long total, PartialDownload partial, ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    requireWithinLimit(total, partial);
    long freeBytes =
        Math.max(
            0, entryDirectory.toFile().getUsableSpace() - DiskReserve.forCommands(entryDirectory));
    if (total - partial.size() > freeBytes) {
      throw refused(
          "it needs %s, but %s has %s free beyond its reserve; --temp-dir names another directory"
              .formatted(
                  QuantityFormat.bytes(total - partial.size()),
                  entryDirectory.getParent(),
                  QuantityFormat.bytes(freeBytes)));
    }
    int skip = overlapBytes;
    byte[] buffer = new byte[HttpDownloadClient.BUFFER_BYTES];
    for (ByteBuffer chunk = call.read(buffer); chunk.hasRemaining(); chunk = call.read(buffer)) {
      long size = partial.size() + chunk.position(skip).remaining();
      skip = 0;
      requireWithinLimit(size, partial);
      if (total >= 0 && size > total) {
        partial.restart("", -1);
        throw refused("the server sent more bytes than it announced");
      }
      receivedBytes += chunk.remaining();
      partial.append(chunk);
      display.report("download", "receiving", size, Math.max(0, total));
    }
    if (partial.size() < total) {
      throw new EOFException(
          "the connection ended after %s of %s"
              .formatted(QuantityFormat.bytes(partial.size()), QuantityFormat.bytes(total)));
    }
    partial.complete();
    return partial.size();
  }

  private void requireWithinLimit(long size, PartialDownload partial) throws CommandFailure {
    if (size > maxBytes) {
      partial.restart("", -1);
      throw refused(
          "it is larger than %s; --max-download raises the limit"
              .formatted(QuantityFormat.bytes(maxBytes)));
    }
  }

  private CommandFailure refused(String reason) {
    return HttpDownloadClient.failure(ExitCode.REFUSED, url, reason);
  }

  /**
   * Caches the text {@code value} on disk under the key {@code key}, so that later runs can {@link
   * #getCached} it. The entry expires after a week without use.
   */
  public void putCached(String key, String value) throws IOException {
    AtomicFile.writePrivate(
        Files.createDirectories(directory.entry(key)).resolve(VALUE_FILE), value);
  }

  /** Returns the value that {@link #putCached} has cached, and postpones its expiry. */
  public Optional<String> getCached(String key) throws IOException {
    Path cacheEntry = directory.entry(key);
    return cacheEntry.toFile().setLastModified(System.currentTimeMillis())
            && Files.exists(cacheEntry.resolve(VALUE_FILE))
        ? Optional.of(Files.readString(cacheEntry.resolve(VALUE_FILE)))
        : Optional.empty();
  }

  /** Whether downloaded bytes remain on disk, from which the next run of the command can resume. */
  public boolean hasBytes() {
    return lock.isPresent() && file().toFile().length() > 0;
  }

  /** Deletes this download's directory, with the downloaded file and its state. */
  public void delete() throws IOException {
    if (lock.isPresent()) {
      Directories.delete(entryDirectory);
    }
  }

  @Override
  public void close() throws IOException {
    if (lock.isPresent()) {
      lock.get().close();
    }
  }
}
