package io.sealift.cli.command.image;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --connections} of transfers. */
final class ConnectionsOption implements ITypeConverter<Integer> {
  static final int DEFAULT_COUNT = 3;

  @Option(
      names = "--connections",
      defaultValue = "" + DEFAULT_COUNT,
      paramLabel = "N",
      converter = ConnectionsOption.class,
      description = "Number of parallel connections, 1 to 16; 3 by default.")
  int count;

  @Override
  public Integer convert(String text) {
    if (!text.matches("[1-9]|1[0-6]")) {
      throw new TypeConversionException("must be 1 to 16");
    }
    return Integer.valueOf(text);
  }
}
