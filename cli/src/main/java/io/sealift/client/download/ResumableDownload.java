package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.net.http.HttpCall;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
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
  private static final String ANSWER = "answer";
  private static final Pattern RANGE =
      Pattern.compile("bytes ([0-9]{1,18})-[0-9]{1,18}/([0-9]{1,18})");
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int MAX_NAME = 150;

  private final DownloadUrl address;
  private final Optional<Checksum> expected;
  private final DownloadDirectory directory;
  private final HttpDownloadClient web;
  private final long maxBytes;
  private final Consumer<String> notes;
  private final Path entry;
  private Optional<FileChannel> lock = Optional.empty();

  /** Whether the file was resumed, and so combines bytes of several responses. */
  private boolean isJoined;

  private long receivedBytes;

  /**
   * Prepares a download, and sends nothing yet.
   *
   * @param maxBytes the maximum file size
   * @param notes receives messages for the user
   */
  public ResumableDownload(
      DownloadUrl address,
      Optional<Checksum> expected,
      DownloadDirectory directory,
      HttpDownloadClient web,
      long maxBytes,
      Consumer<String> notes) {
    this.address = address;
    this.expected = expected;
    this.directory = directory;
    this.web = web;
    this.maxBytes = maxBytes;
    this.notes = notes;
    // A presigned URL's query changes each time, so omit it from the cache key if a checksum
    // identifies the file.
    String url = address.target().toString();
    this.entry =
        directory.entry(expected.isPresent() ? url.split("\\?", 2)[0] : "unchecked " + url);
  }

  public Path file() {
    String name = address.fileName().replaceAll("[^A-Za-z0-9._+-]", "_");
    String end = name.substring(Math.max(0, name.length() - MAX_NAME));
    return entry.resolve(end.isEmpty() || end.startsWith(".") ? "download" + end : end);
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
    lock = directory.lock(entry);
    if (lock.isEmpty()) {
      throw HttpDownloadClient.failure(
          ExitCode.REFUSED, address, "another import uses this download; wait until it ends");
    }
    receive(display);
    if (expected.isEmpty()) {
      return;
    }
    Checksum actual = expected.get().compute(file(), display);
    if (!actual.equals(expected.get()) && isJoined) {
      notes.accept("download: the continued file has the wrong checksum; starting again");
      Files.delete(file());
      receive(display);
      actual = expected.get().compute(file(), display);
    }
    if (!actual.equals(expected.get())) {
      delete();
    }
    expected.get().require(actual, address.toString());
  }

  private void receive(ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    long started = System.nanoTime();
    receivedBytes = 0;
    try (PartialDownload part =
        new PartialDownload(file(), expected.map(Checksum::toString).orElse(""))) {
      isJoined = part.size() > 0;
      if (expected.isEmpty() || part.size() != part.total()) {
        long unused = web.repeat(address, part::size, () -> attempt(part, display));
      }
    } catch (UncheckedIOException e) {
      delete();
      throw HttpDownloadClient.failure(
          ExitCode.FAILED,
          address,
          "cannot write in %s: %s; --temp-dir names another directory"
              .formatted(entry, Objects.requireNonNull(e.getCause()).getMessage()));
    } catch (CommandFailure e) {
      if (Files.size(file()) == 0) {
        delete();
      }
      throw e;
    }
    if (receivedBytes > 0) {
      notes.accept(
          "Downloaded %s: %s"
              .formatted(
                  address,
                  QuantityFormat.moved(
                      receivedBytes, Duration.ofNanos(System.nanoTime() - started))));
    }
  }

  /**
   * Makes one download attempt, resuming with a range request if possible. Returns the file's total
   * size.
   */
  private long attempt(PartialDownload part, ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    if (part.size() > 0 && (expected.isPresent() || !part.validator().isEmpty())) {
      // Asks again for the last known byte, so that the range is valid even if the file is already
      // complete.
      Map<String, String> headers =
          new HashMap<>(Map.of("Range", "bytes=%d-".formatted(part.size() - 1)));
      // Send If-Range only if no checksum is expected: mirrors have different ETags for the same
      // file, and the checksum detects a changed file anyway.
      if (expected.isEmpty()) {
        headers.put("If-Range", part.validator());
      }
      try (HttpCall response = web.get(address, headers)) {
        if (response.status() != HttpURLConnection.HTTP_PARTIAL
            && response.status() != RANGE_NOT_SATISFIABLE
            && response.header("Content-Range").isEmpty()) {
          return fromStart(response, part, display);
        }
        long total = continuedTotal(response, part);
        if (total >= 0) {
          isJoined = true;
          notes.accept("download: continuing after " + QuantityFormat.bytes(part.size()));
          return copy(response, 1, total, part, display);
        }
      }
    }
    try (HttpCall response = web.get(address, Map.of())) {
      return fromStart(response, part, display);
    }
  }

  /**
   * Returns the file's total size if the response correctly resumes the partial download, or else
   * -1. Checks the headers itself, because some servers ignore {@code If-Range}.
   */
  private long continuedTotal(HttpCall response, PartialDownload part) {
    Matcher range = RANGE.matcher(response.header("Content-Range"));
    if (response.status() != HttpURLConnection.HTTP_PARTIAL || !range.matches()) {
      return -1;
    }
    long total = Long.parseLong(range.group(2));

    boolean fits =
        Long.parseLong(range.group(1)) == part.size() - 1
            && (part.total() < 0 ? total >= part.size() : total == part.total())
            && (expected.isPresent() || validator(response).equals(part.validator()));
    return fits ? total : -1;
  }

  /**
   * Returns the validator for {@code If-Range}: a strong ETag, or else {@code Last-Modified}. A
   * weak ETag does not guarantee equal bytes.
   */
  private static String validator(HttpCall response) {
    String tag = response.header("ETag");
    String found = tag.isEmpty() || tag.startsWith("W/") ? response.header("Last-Modified") : tag;
    return found.matches("[ -~]{1,500}") ? found : "";
  }

  private long fromStart(HttpCall response, PartialDownload part, ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    HttpDownloadClient.requireStatus(address, response, HttpURLConnection.HTTP_OK);
    if (expected.isEmpty() && response.length() < 0 && !response.isChunked()) {
      throw refused(
          "the server does not tell the size, so a cut file would look whole; use --checksum");
    }
    if (expected.isEmpty()
        && response
            .header("Content-Type")
            .matches("(?is)(text|application)/(.*\\+)?(html|json|xml)\\b.*")) {
      throw refused(
          "the server sent a web page or a message, not a disk; check the URL, or use --checksum");
    }
    // Refuse an encoded body, except for .gz and .zst files: some servers declare the file's own
    // compression as Content-Encoding.
    if (!response.header("Content-Encoding").matches("(?i)|identity|aws-chunked|utf-?8")
        && !address.fileName().matches("(?is).*\\.(gz|zst)")) {
      throw refused(
          "the server sends it with a Content-Encoding; download it with curl --compressed");
    }
    if (part.size() > 0) {
      notes.accept("download: the file has changed, or the server cannot continue; starting again");
    }
    isJoined = false;
    part.restart(validator(response), response.length());
    return copy(response, 0, response.length(), part, display);
  }

  /**
   * Appends the response body to the partial file, and returns the file's size.
   *
   * @param known how many leading bytes of the body to skip, because the file already has them
   * @param total the size of the whole file, or -1
   */
  private long copy(
      HttpCall response, int known, long total, PartialDownload part, ProgressDisplay display)
      throws IOException, InterruptedException, CommandFailure {
    requireWithinLimit(total, part);
    long free = entry.toFile().getUsableSpace();
    if (total - part.size() > free) {
      throw refused(
          "it needs %s, but %s has %s free; --temp-dir names another directory"
              .formatted(
                  QuantityFormat.bytes(total - part.size()),
                  entry.getParent(),
                  QuantityFormat.bytes(free)));
    }
    int skip = known;
    byte[] buffer = new byte[HttpDownloadClient.PIECE_BYTES];
    for (ByteBuffer piece = response.read(buffer);
        piece.hasRemaining();
        piece = response.read(buffer)) {
      long size = part.size() + piece.position(skip).remaining();
      skip = 0;
      requireWithinLimit(size, part);
      if (total >= 0 && size > total) {
        part.restart("", -1);
        throw refused("the server sent more bytes than it announced");
      }
      receivedBytes += piece.remaining();
      part.append(piece);
      display.report("download", "receiving", size, Math.max(0, total));
    }
    if (part.size() < total) {
      throw new EOFException(
          "the connection ended after %s of %s"
              .formatted(QuantityFormat.bytes(part.size()), QuantityFormat.bytes(total)));
    }
    part.complete();
    return part.size();
  }

  private void requireWithinLimit(long size, PartialDownload part) throws CommandFailure {
    if (size > maxBytes) {
      part.restart("", -1);
      throw refused(
          "it is larger than %s; --max-download raises the limit"
              .formatted(QuantityFormat.bytes(maxBytes)));
    }
  }

  private CommandFailure refused(String reason) {
    return HttpDownloadClient.failure(ExitCode.REFUSED, address, reason);
  }

  /**
   * Caches the text {@code answer} on disk under the key {@code question}, so that later runs can
   * {@link #recall} it. The entry expires after a week without use.
   */
  public void remember(String question, String answer) throws IOException {
    AtomicFile.writePrivate(
        Files.createDirectories(directory.entry(question)).resolve(ANSWER), answer);
  }

  /** Returns the value that {@link #remember} has cached, and postpones its expiry. */
  public Optional<String> recall(String question) throws IOException {
    Path remembered = directory.entry(question);
    return remembered.toFile().setLastModified(System.currentTimeMillis())
            && Files.exists(remembered.resolve(ANSWER))
        ? Optional.of(Files.readString(remembered.resolve(ANSWER)))
        : Optional.empty();
  }

  /** Whether downloaded bytes remain on disk, from which the next run of the command can resume. */
  public boolean hasBytes() {
    return lock.isPresent() && file().toFile().length() > 0;
  }

  /** Deletes this download's directory, with the downloaded file and its state. */
  public void delete() throws IOException {
    if (lock.isPresent()) {
      Directories.delete(entry);
    }
  }

  @Override
  public void close() throws IOException {
    if (lock.isPresent()) {
      lock.get().close();
    }
  }
}
