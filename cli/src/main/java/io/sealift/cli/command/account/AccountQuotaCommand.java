package io.sealift.cli.command.account;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.QuotaRequest;
import io.sealift.protocol.api.AccountApi.StorageUsage;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code account quota}: sets or removes a quota. */
@Command(
    name = "quota",
    description = {
      "Limit the bytes that an account stores in a region. Administrators only.",
      "'account usage' shows the quotas."
    })
public final class AccountQuotaCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Parameters(
      index = "1",
      paramLabel = "SIZE",
      description = "As 500G or 2T. 0 allows no new data, and none removes the quota.")
  private String size = "";

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "The region of the quota; by default the only one, or this machine's.")
  private @Nullable String requestedRegion;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    UrlPathIdValidator.require("ACCOUNT", accountId);
    String region =
        requestedRegion == null ? RegionResolver.choose(client, Optional.empty()) : requestedRegion;
    UrlPathIdValidator.require("--region", region);
    if (size.equals("none")) {
      client.call(AccountApi.REMOVE_QUOTA.of(accountId, region));
      commandOutput.result(Map.of("accountId", accountId), Map.of("region", region));
      commandOutput.line("account %s has no quota in region %s".formatted(accountId, region));
      return;
    }
    long bytes = parseSize();
    StorageUsage usage =
        client.call(AccountApi.SET_QUOTA.of(accountId, region), new QuotaRequest(bytes));
    long stored = usage.storedBytes();
    commandOutput.result(usage);
    commandOutput.line(
        "account %s uses %s of %s in region %s%s"
            .formatted(
                accountId,
                QuantityFormat.bytes(stored),
                QuantityFormat.bytes(bytes),
                region,
                stored < bytes ? "" : "; its images stay, but it can store nothing more"));
  }

  private long parseSize() throws CommandFailure {
    try {
      return size.equals("0") ? 0 : new ByteCountConverter().convert(size);
    } catch (TypeConversionException e) {
      throw CommandFailure.usage("SIZE must be a size such as 500G, or 0, or none", e);
    }
  }
}
