package io.sealift.cli.command.account;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.UrlPathIdValidator;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.AccessKeyRequest;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code account key-create}: creates another access key, and shows its secret once. */
@Command(
    name = "key-create",
    description =
        "Create another access key, such as one for a host or a CI job. It is shown only once,"
            + " as one line for SEALIFT_LOGIN or 'sealift login'. --json also has the id and the"
            + " secret, for SDKs. Administrators only.")
public final class AccessKeyCreateCommand extends ClientCommand {
  @Parameters(paramLabel = "ACCOUNT", description = "The account's id.")
  private String accountId = "";

  @Option(
      names = "--allow",
      paramLabel = "pull|push|seed|copy|all",
      description =
          "pull lists and reads images. push lists and reads images, and imports new versions. seed"
              + " fills an existing version from a file, and reads no image; it needs --region and"
              + " --image. copy submits, follows and cancels copies, and reads no image. all"
              + " gives all rights of the account, and is not for CI or a host. It is the default,"
              + " except in an administrator's account.")
  private @Nullable Rights allow;

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      split = ",",
      description =
          "With --allow or --kafka: only in these regions. A copy needs its source and its"
              + " targets.")
  private List<String> regions = List.of();

  @Option(
      names = "--image",
      paramLabel = "NAME",
      split = ",",
      description =
          "With --allow or --kafka: only these names, as web, or OWNER/web for a shared one.")
  private List<String> images = List.of();

  @Mixin private ExpiryOption expiry = new ExpiryOption();
  @Mixin private KafkaProducerFiles producer = new KafkaProducerFiles();

  @Option(
      names = "--description",
      paramLabel = "TEXT",
      description = "Who uses the key, such as the host's name.")
  private @Nullable String description;

  /** The values of {@code --allow}: each {@link KeyPermission}, or no scope. */
  enum Rights {
    PULL,
    PUSH,
    SEED,
    COPY,
    ALL
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    String account = UrlPathIdValidator.require("ACCOUNT", accountId);
    if (allow == Rights.ALL && producer.isRequested()) {
      throw CommandFailure.usage("--kafka makes a copy key: leave out --allow all");
    }
    Optional<KeyPermission> permission =
        Optional.ofNullable(allow)
            .filter(rights -> rights != Rights.ALL)
            .map(rights -> KeyPermission.valueOf(rights.name()));
    boolean hasScope = permission.isPresent() || producer.isRequested();
    if (!hasScope && !(regions.isEmpty() && images.isEmpty())) {
      throw CommandFailure.usage(
          allow == null
              ? "--region and --image need --allow or --kafka"
              : "--allow all takes no --region or --image");
    }
    List<RegionId> regionIds = new ArrayList<>();
    for (String region : regions) {
      regionIds.add(RegionResolver.parseId("--region", region));
    }
    AccessKeyRequest request =
        new AccessKeyRequest(
            permission,
            unlessEmpty(regionIds),
            unlessEmpty(images),
            expiry.seconds(),
            Optional.ofNullable(description),
            producer.request());
    if (allow == null && !hasScope) {
      requireNoAdministrator(client, account);
    }
    var newKey = client.call(AccountApi.CREATE_ACCESS_KEY.of(account), request);
    commandOutput.result(
        newKey, producer.deliver(newKey, hasScope, client.settings(), commandOutput, messages()));
    siteSync().await();
  }

  /**
   * Omits an empty list from a request. The API rejects empty lists, and treats an absent one as no
   * limit.
   */
  static <T> Optional<List<T>> unlessEmpty(List<T> items) {
    return items.isEmpty() ? Optional.empty() : Optional.of(items);
  }

  /** A forgotten option must not put an administrator's key into a CI job or onto a host. */
  private static void requireNoAdministrator(ApiClient client, String account)
      throws IOException, InterruptedException, CommandFailure {
    if (client.call(AccountApi.LIST_ACCOUNTS).accounts().stream()
        .anyMatch(listed ->
            listed.accountId().value().equals(account)
                && listed.role().equals(AccountRole.ADMINISTRATOR))) {
      throw CommandFailure.usage(
          "this key would administer the whole cluster; add --allow push for CI, --allow pull for a"
              + " host, or --allow all for an administrator");
    }
  }
}
