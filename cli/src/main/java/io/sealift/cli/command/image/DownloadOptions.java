package io.sealift.cli.command.image;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.client.download.Checksum;
import io.sealift.client.download.ChecksumList;
import io.sealift.client.download.DownloadDirectory;
import io.sealift.client.download.HttpDownloadClient;
import io.sealift.client.download.ResumableDownload;
import io.sealift.client.input.DiskInput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how an import checks and downloads its file. */
final class DownloadOptions {
  @Option(
      names = "--checksum",
      paramLabel = "SUM",
      description =
          "Checksum of FILE: sha256:HEX, sha512:HEX, or the URL or path of a list such as"
              + " SHA256SUMS.")
  private @Nullable String checksum;

  @Option(names = "--no-checksum", description = "Import from a URL without a checksum.")
  private boolean noChecksum;

  @Option(
      names = "--max-download",
      paramLabel = "BYTES",
      converter = ByteCountConverter.class,
      description = "Refuse a larger download; 100G by default.")
  private long maxDownloadBytes = 100L << 30;

  /** Opens the directory for a download. */
  interface DirectoryOpener {
    /**
     * Opens the directory for downloads.
     *
     * @throws CommandFailure with {@code REFUSED} if it cannot be used as a private directory
     */
    DownloadDirectory open() throws CommandFailure;
  }

  /**
   * Determines the disk file's expected checksum, and prepares its download if it is a URL. May
   * fetch a checksum list such as SHA256SUMS, but does not read the disk file yet.
   */
  ImportInput resolve(
      DiskInput input,
      Map<String, String> environment,
      DirectoryOpener directoryOpener,
      UserMessages messages)
      throws IOException, InterruptedException, CommandFailure {
    if (checksum != null && noChecksum) {
      throw CommandFailure.usage("--checksum and --no-checksum exclude each other");
    }
    if (checksum != null && input instanceof DiskInput.FromNbd) {
      throw CommandFailure.usage("--checksum: is not for an NBD export");
    }
    if (checksum == null && !noChecksum && input instanceof DiskInput.FromUrl) {
      throw CommandFailure.usage(
          "a URL needs --checksum sha256:HEX, --checksum URL-OF-A-LIST or --no-checksum");
    }
    Optional<Checksum> expected = checksum == null ? Optional.empty() : Checksum.parse(checksum);
    if (checksum != null && expected.isEmpty()) {
      expected =
          Optional.of(
              findInChecksumList(checksum, input, new HttpDownloadClient(environment, messages)));
    }
    Optional<ResumableDownload> download = Optional.empty();
    if (input instanceof DiskInput.FromUrl remote) {
      download =
          Optional.of(
              new ResumableDownload(
                  remote.url(),
                  expected,
                  directoryOpener.open(),
                  new HttpDownloadClient(environment, messages),
                  maxDownloadBytes,
                  messages));
    }
    return new ImportInput(input, expected, download);
  }

  private static Checksum findInChecksumList(
      String text, DiskInput input, HttpDownloadClient client)
      throws IOException, InterruptedException, CommandFailure {
    DiskInput list = DiskInput.parse(text, "--checksum");
    byte[] content;
    if (list instanceof DiskInput.FromUrl remote) {

      content = client.read(remote.url(), ChecksumList.MAX_BYTES);
    } else {
      content = readChecksumList(text);
    }
    try {
      return ChecksumList.find(content, input.fileName().orElse(""));
    } catch (CommandFailure e) {
      String listName = list instanceof DiskInput.FromUrl remote ? remote.url().toString() : text;
      throw new CommandFailure(
          e.exitCode(), "--checksum: %s %s".formatted(listName, e.getMessage()), e);
    }
  }

  private static byte[] readChecksumList(String list) throws IOException, CommandFailure {
    if (!Files.exists(Path.of(list)) || Files.isDirectory(Path.of(list))) {
      throw CommandFailure.usage(
          "--checksum: must be sha256: with 64 digits, sha512: with 128 digits, or the URL or path"
              + " of a list");
    }
    try (InputStream stream = SymlinkSafeFile.newInputStream(Path.of(list))) {
      byte[] content = stream.readNBytes(ChecksumList.MAX_BYTES + 1);
      if (content.length > ChecksumList.MAX_BYTES) {
        throw CommandFailure.usage(
            "--checksum: %s is too large for a list of checksums".formatted(list));
      }
      return content;
    }
  }
}
