package io.sealift.client.input;

import io.sealift.client.download.DownloadUrl;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.report.CommandFailure;
import io.sealift.net.dial.WebUrl;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The place from which an import reads disks: a local file, standard input, a URL or an NBD export.
 */
public sealed interface DiskInput {
  /**
   * A file or a block device, or {@link StdinDisk#ARGUMENT} for standard input.
   *
   * @param isPrivateCopy whether this process has written the file, and has verified its checksum
   *     if there is one
   */
  record FromFile(Path path, boolean isPrivateCopy) implements DiskInput {
    /** Names a file that other programs may change. */
    public FromFile(Path path) {
      this(path, false);
    }

    @Override
    public Optional<String> fileName() {
      return path.equals(StdinDisk.ARGUMENT)
          ? Optional.empty()
          : Optional.ofNullable(path.getFileName()).map(Path::toString);
    }
  }

  /**
   * The export of an NBD server. It has no file name, because an export name such as {@code vda} is
   * a poor default for an image's name.
   */
  record FromNbd(NbdAddress address) implements DiskInput {
    @Override
    public Optional<String> fileName() {
      return Optional.empty();
    }
  }

  /**
   * A file at an HTTP or HTTPS URL. It must be downloaded before {@link ImportSourceDisks} can open
   * it.
   */
  record FromUrl(DownloadUrl url) implements DiskInput {
    @Override
    public Optional<String> fileName() {
      String name = url.fileName();
      return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }
  }

  /**
   * Returns the file name without its directory. Empty for standard input, and for a URL that ends
   * with a slash.
   */
  Optional<String> fileName();

  /**
   * Parses a command-line argument as a path, URL or NBD address. This is not a picocli converter,
   * because picocli's error messages would repeat a URL's secrets.
   *
   * @param label names the argument in a message
   * @throws CommandFailure with {@code USAGE} if the URL or NBD address is malformed
   */
  static DiskInput parse(String text, String label) throws CommandFailure {
    try {
      if (NbdAddress.isNbdUrl(text.strip())) {
        return new FromNbd(NbdAddress.parse(text.strip()));
      }
      return WebUrl.isUrl(text.strip())
          ? new FromUrl(DownloadUrl.parse(text.strip()))
          : new FromFile(Path.of(text));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(label + ": " + e.getMessage(), e);
    }
  }
}
