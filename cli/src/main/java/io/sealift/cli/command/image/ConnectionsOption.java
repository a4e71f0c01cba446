package io.sealift.cli.command.image;

import io.sealift.client.transfer.SegmentTransferRunner;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --connections} of transfers. */
final class ConnectionsOption implements ITypeConverter<Integer> {

  @Option(
      names = "--connections",
      paramLabel = "N",
      converter = ConnectionsOption.class,
      description =
          "Number of parallel connections, 1 to 16; by default 3, and 8 while segments take less"
              + " than a second.")
  int count = SegmentTransferRunner.AUTOMATIC_CONNECTIONS;

  @Override
  public Integer convert(String text) {
    if (!text.matches("[1-9]|1[0-6]")) {
      throw new TypeConversionException("must be 1 to 16");
    }
    return Integer.valueOf(text);
  }
}
