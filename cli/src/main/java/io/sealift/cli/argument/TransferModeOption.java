package io.sealift.cli.argument;

import io.sealift.client.transfer.AgentTransferPermit;
import io.sealift.protocol.message.TransferMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --transfer} of copies, imports and exports. */
public final class TransferModeOption {

  @Option(
      names = "--transfer",
      paramLabel = "MODE",
      description =
          "How blocks are sent; by default as the cluster's settings say, or for an import its"
              + " rule. compact: a patch against the older version; plain: skips only equal blocks;"
              + " auto: compact below 32 MB/s, else plain; full: all blocks, also those that the"
              + " region has. An export never gets a patch.")
  private @Nullable TransferMode transfer;

  /** Returns the API's name of the chosen transfer mode, or empty if the option is absent. */
  public Optional<String> apiName() {
    return chosen().map(TransferMode::lowerCaseName);
  }

  /**
   * Returns the transfer mode that the user has chosen, or else the default.
   *
   * @param defaultModeName the name of the coordinator's default mode
   */
  public TransferMode orDefault(String defaultModeName) {
    return transfer == null ? AgentTransferPermit.parseTransferMode(defaultModeName) : transfer;
  }

  public Optional<TransferMode> chosen() {
    return Optional.ofNullable(transfer);
  }
}
