package io.sealift.client.input;

import io.sealift.client.download.DownloadUrl;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.report.CommandFailure;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The place from which an import reads disks: a local file, standard input, a URL or an NBD export.
 */
public sealed interface DiskInput {
  /** A file or a block device, or {@link PipedDisk#ARGUMENT} for standard input. */
  record FromFile(Path path) implements DiskInput {
    @Override
    public Optional<String> fileName() {
      return path.equals(PipedDisk.ARGUMENT)
          ? Optional.empty()
          : Optional.ofNullable(path.getFileName()).map(Path::toString);
    }
  }

  /** The export of an NBD server. Its name, such as {@code vda}, is no name for an image. */
  record FromNbd(NbdAddress address) implements DiskInput {
    @Override
    public Optional<String> fileName() {
      return Optional.empty();
    }
  }

  /** A file to download. {@link InspectedFiles} takes only the downloaded file. */
  record FromUrl(DownloadUrl address) implements DiskInput {
    @Override
    public Optional<String> fileName() {
      String name = address.fileName();
      return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }
  }

  /**
   * The name without a directory. Standard input has none, nor has a URL that ends with a slash.
   */
  Optional<String> fileName();

  /**
   * Reads an argument. Picocli does not call this, because its messages would repeat a URL's
   * secrets.
   *
   * @param label names the argument in a message
   * @throws CommandFailure with {@code USAGE} if the URL or NBD address is malformed
   */
  static DiskInput parse(String text, String label) throws CommandFailure {
    try {
      if (NbdAddress.isNbdUrl(text.strip())) {
        return new FromNbd(NbdAddress.parse(text.strip()));
      }
      return DownloadUrl.isUrl(text.strip())
          ? new FromUrl(DownloadUrl.parse(text.strip()))
          : new FromFile(Path.of(text));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(label + ": " + e.getMessage(), e);
    }
  }
}
