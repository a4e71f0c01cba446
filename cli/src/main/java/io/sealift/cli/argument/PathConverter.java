package io.sealift.cli.argument;

import io.sealift.net.dial.WebUrl;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converts each path argument. When running as root, it refuses a path that another user could
 * redirect with a symbolic link.
 */
public final class PathConverter implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) throws IOException {
    Path path = new Unrestricted().convert(text);
    if (!text.equals("-")) {
      RootPathChecks.requireSafeLocation(path);
    }
    return path;
  }

  /**
   * A converter that also accepts a path in another user's directory. To be safe from symlink
   * attacks, the command must read the file as a {@code SymlinkSafeFile}, or act as that user.
   */
  public static final class Unrestricted implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      if (WebUrl.isUrl(text.strip())) {
        throw new TypeConversionException("must be a local path, not a URL");
      }
      // Reject an empty path, as from an unset shell variable: it would mean the working directory.
      if (text.isBlank()) {
        throw new TypeConversionException("must not be empty");
      }
      return Path.of(text);
    }
  }
}
