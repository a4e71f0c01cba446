package io.sealift.cli.command.image;

import io.sealift.client.download.Checksum;
import io.sealift.client.download.ResumableDownload;
import io.sealift.client.format.DiskFileRange;
import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.input.DiskInput;
import io.sealift.client.input.StdinDisk;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The main input of an import (a local file, URL, NBD export or standard input), with its expected
 * checksum.
 */
final class ImportInput implements AutoCloseable {
  private final DiskInput input;
  private final Optional<Checksum> expectedChecksum;

  private final Optional<ResumableDownload> download;

  ImportInput(
      DiskInput input, Optional<Checksum> expectedChecksum, Optional<ResumableDownload> download) {
    this.download = download;
    this.input = input;
    this.expectedChecksum = expectedChecksum;
  }

  /** The file's URL without credentials, query and fragment. */
  Optional<String> url() {
    return input instanceof DiskInput.FromUrl remote
        ? Optional.of(remote.url().toString())
        : Optional.empty();
  }

  /**
   * Whether the input is a URL with an expected checksum. The download can then be skipped if the
   * coordinator knows a version with that checksum.
   */
  boolean isCheckedDownload() {
    return download.isPresent() && expectedChecksum.isPresent();
  }

  /** Describes the file's origin for the coordinator. Empty for a local file without a checksum. */
  Optional<ImportedFrom> describe(Optional<ImageFormat> format, List<DiskInput> dataDisks) {
    if (expectedChecksum.isEmpty() && url().isEmpty()) {
      return Optional.empty();
    }
    // Record --format and --data-disk, because with them the same file can yield a different image.
    List<String> choices = new ArrayList<>();
    format.ifPresent(requestedFormat -> choices.add(requestedFormat.label()));
    if (!dataDisks.isEmpty()) {
      choices.add("with data disks");
    }
    Optional<String> readAs = choices.stream().reduce((first, next) -> first + ", " + next);
    return Optional.of(new ImportedFrom(url(), expectedChecksum.map(Checksum::toString), readAs));
  }

  /**
   * Returns the local path of the input file or NBD socket. For a download, call {@link #fetch}
   * first.
   */
  Path path() {
    if (input instanceof DiskInput.FromNbd export) {
      return export.address().socket();
    }
    return input instanceof DiskInput.FromFile local ? local.path() : download.orElseThrow().file();
  }

  DiskInput disk() {
    return input instanceof DiskInput.FromUrl ? new DiskInput.FromFile(path(), true) : input;
  }

  /** Returns the checksum that the reader of the input must verify. */
  Optional<Checksum> checksum() {
    return expectedChecksum;
  }

  /** Downloads the file if it has a URL, and checks its checksum. */
  void fetch(ProgressDisplay display) throws IOException, InterruptedException, CommandFailure {
    if (download.isPresent()) {
      download.get().fetch(display);
    } else if (expectedChecksum.isPresent()
        && !path().equals(StdinDisk.ARGUMENT)
        && Files.exists(path())
        && !Files.isRegularFile(path())
        && !DiskFileRange.isBlockDevice(path())) {
      throw CommandFailure.refused(
          "%s is no file or block device; use - for a pipe".formatted(path()));
    }
  }

  /**
   * Whether downloaded bytes are on disk, so that repeating the command would resume the download.
   */
  boolean hasDownloaded() {
    return download.filter(ResumableDownload::hasBytes).isPresent();
  }

  /**
   * Caches the image digest of a downloaded file locally, so that the next run can skip the
   * download. This is needed if the same content was first imported from another file, because the
   * coordinator then does not know this file's checksum.
   */
  void cacheDigest(ImportRequest request, ImageDigest digest) throws IOException {
    if (isCheckedDownload()) {
      download.orElseThrow().putCached(digestCacheKey(request), digest.value());
    }
  }

  /** Returns the image digest that an earlier run has cached for this download, if any. */
  Optional<ImageDigest> cachedDigest(ImportRequest request) throws IOException {
    return isCheckedDownload()
        ? download.orElseThrow().getCached(digestCacheKey(request)).map(ImageDigest::new)
        : Optional.empty();
  }

  private static String digestCacheKey(ImportRequest request) {
    return "digest of " + request.importedFrom().orElseThrow();
  }

  /**
   * Rewrites the error about a rejected download to name its URL instead of the local path, and
   * deletes an unverified download.
   */
  CommandFailure handleRefusal(CommandFailure failure) throws IOException {
    if (download.isPresent()
        && expectedChecksum.isEmpty()
        && failure.getCause() instanceof ImageRefusedException) {
      // Delete the rejected file: without a checksum, the download may be corrupt, and the next run
      // would reuse it.
      download.get().delete();
    }
    return url()
        .map(url ->
            new CommandFailure(
                failure.exitCode(),
                String.valueOf(failure.getMessage())
                    .replaceFirst(Pattern.quote(path().toString()), Matcher.quoteReplacement(url)),
                failure))
        .orElse(failure);
  }

  /** Deletes a download after its import. */
  void deleteDownload() throws IOException {
    if (download.isPresent()) {
      download.get().delete();
    }
  }

  @Override
  public void close() throws IOException {
    if (download.isPresent()) {
      download.get().close();
    }
  }
}
