package io.sealift.cli.command.image;

import io.sealift.client.disk.DiskFile;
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
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The main input of an import (a local file, URL, NBD export or standard input), with its expected
 * checksum.
 */
final class ImportInput implements AutoCloseable {
  private final DiskInput file;
  private final Optional<Checksum> expected;

  private final Optional<ResumableDownload> download;

  /**
   * The local file's path and identity, recorded before its checksum was verified, to detect later
   * changes.
   */
  private Optional<Map.Entry<Path, DiskFile.Identity>> checked = Optional.empty();

  ImportInput(DiskInput file, Optional<Checksum> expected, Optional<ResumableDownload> download) {
    this.download = download;
    this.file = file;
    this.expected = expected;
  }

  /** The file's URL without credentials, query and fragment. */
  Optional<String> address() {
    return file instanceof DiskInput.FromUrl remote
        ? Optional.of(remote.address().toString())
        : Optional.empty();
  }

  /**
   * Whether the input is a URL with an expected checksum. The download can then be skipped if the
   * coordinator knows a version with that checksum.
   */
  boolean isCheckedDownload() {
    return download.isPresent() && expected.isPresent();
  }

  /** Describes the file's origin for the coordinator. Empty for a local file without a checksum. */
  Optional<ImportedFrom> describe(Optional<ImageFormat> format, List<DiskInput> dataDisks) {
    if (expected.isEmpty() && address().isEmpty()) {
      return Optional.empty();
    }
    // Record --format and --data-disk, because with them the same file can yield a different image.
    List<String> choices = new ArrayList<>();
    format.ifPresent(stated -> choices.add(stated.label()));
    if (!dataDisks.isEmpty()) {
      choices.add("with data disks");
    }
    Optional<String> readAs = choices.stream().reduce((first, next) -> first + ", " + next);
    return Optional.of(new ImportedFrom(address(), expected.map(Checksum::toString), readAs));
  }

  /**
   * Returns the local path of the input file or NBD socket. For a download, call {@link #fetch}
   * first.
   */
  Path path() {
    if (file instanceof DiskInput.FromNbd export) {
      return export.address().socket();
    }
    return file instanceof DiskInput.FromFile local ? local.path() : download.orElseThrow().file();
  }

  DiskInput disk() {
    return file instanceof DiskInput.FromUrl ? new DiskInput.FromFile(path()) : file;
  }

  /**
   * Returns the expected checksum if the disk comes from standard input, and otherwise empty. A
   * pipe can be read only once, so its reader must verify the checksum.
   */
  Optional<Checksum> pipedChecksum() {
    return path().equals(StdinDisk.ARGUMENT) ? expected : Optional.empty();
  }

  /** Downloads the file if it has a URL, and checks its checksum. */
  void fetch(ProgressDisplay display) throws IOException, InterruptedException, CommandFailure {
    if (download.isPresent()) {
      download.get().fetch(display);
    } else if (expected.isPresent() && pipedChecksum().isEmpty()) {
      Path whole = path();
      if (Files.exists(whole)
          && !Files.isRegularFile(whole)
          && !DiskFileRange.isBlockDevice(whole)) {
        throw CommandFailure.refused(
            "%s is no file or block device; use - for a pipe".formatted(whole));
      }
      checked = Optional.of(Map.entry(whole, DiskFile.Identity.of(whole)));
      expected.get().require(expected.get().compute(whole, display), whole.toString());
    }
  }

  /**
   * Refuses a file that has changed since {@link #fetch}. Call this method after opening the file.
   */
  void requireUnchanged() throws IOException, CommandFailure {
    if (checked.isPresent()
        && !DiskFile.Identity.of(checked.get().getKey()).equals(checked.get().getValue())) {
      throw CommandFailure.refused("%s changed during the import".formatted(path()));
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
  void rememberDigest(ImportRequest request, ImageDigest digest) throws IOException {
    if (isCheckedDownload()) {
      download.orElseThrow().remember(digestQuestion(request), digest.value());
    }
  }

  /** Returns the image digest that an earlier run has cached for this download, if any. */
  Optional<ImageDigest> rememberedDigest(ImportRequest request) throws IOException {
    return isCheckedDownload()
        ? download.orElseThrow().recall(digestQuestion(request)).map(ImageDigest::new)
        : Optional.empty();
  }

  private static String digestQuestion(ImportRequest request) {
    return "digest of " + request.importedFrom().orElseThrow();
  }

  /**
   * Rewrites the error about a rejected download to name its URL instead of the local path, and
   * deletes an unverified download.
   */
  CommandFailure refused(CommandFailure failure) throws IOException {
    if (download.isPresent()
        && expected.isEmpty()
        && failure.getCause() instanceof ImageRefusedException) {
      // Delete the rejected file: without a checksum, the download may be corrupt, and the next run
      // would reuse it.
      download.get().delete();
    }
    return address()
        .map(
            url ->
                new CommandFailure(
                    failure.exitCode(),
                    String.valueOf(failure.getMessage())
                        .replaceFirst(
                            Pattern.quote(path().toString()), Matcher.quoteReplacement(url)),
                    failure))
        .orElse(failure);
  }

  /** Deletes a download after its import. */
  void imported() throws IOException {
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
