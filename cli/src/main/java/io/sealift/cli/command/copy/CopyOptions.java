package io.sealift.cli.command.copy;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.argument.EncryptionKeyChoice;
import io.sealift.cli.argument.ImageMetadataOptions;
import io.sealift.cli.argument.PriorityConverter;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.ResolvedResource;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.argument.TargetRegionArgument;
import io.sealift.cli.argument.TransferModeOption;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options of a copy of an image or a snapshot; they become the body of {@code POST /v1/jobs}.
 */
public final class CopyOptions {
  @Option(
      names = "--to",
      required = true,
      split = ",",
      paramLabel = "REGION[=KEY]",
      description = {
        "Target regions, as south,west or south,west=KEY; or all, or all=KEY. Up to 5, unless"
            + " copy.max-targets allows more.",
        "KEY is the name or id of your key in that region, or service. Without KEY, a copy gets the"
            + " key of the image's rule. Without a rule, it gets the region's default key, or its"
            + " service key if the source has another key than the default."
      })
  private List<String> targets = List.of();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of the copies, which become its next version; the source's name and version by"
              + " default.")
  private @Nullable String name;

  @Mixin private ImageMetadataOptions metadata = new ImageMetadataOptions();

  @Option(
      names = "--request-token",
      paramLabel = "TOKEN",
      description = "Repeat a request safely: the same token always returns the same job.")
  private @Nullable String requestToken;

  @Option(
      names = "--priority",
      paramLabel = "0-9",
      converter = PriorityConverter.class,
      description = "Higher runs first; 5 by default.")
  private @Nullable Integer priority;

  @Option(
      names = "--max-rate",
      paramLabel = "RATE",
      converter = ByteCountConverter.class,
      description = "Bytes per second for each target, as 50M.")
  private @Nullable Long maxRate;

  @Option(
      names = "--base",
      paramLabel = "NAME",
      description =
          "Similar image in the target region. Its equal blocks are not sent. By default, the"
              + " most similar one.")
  private @Nullable String base;

  @Mixin private TransferModeOption transfer = new TransferModeOption();

  @Option(
      names = "--dry-run",
      description = "Check targets, keys and free space, and start nothing.")
  private boolean dryRun;

  boolean dryRun() {
    return dryRun;
  }

  String nameFor(ResolvedResource source) {
    return name == null ? source.name() : name;
  }

  /** Whether the user has supplied an idempotency token with {@code --request-token}. */
  boolean hasToken() {
    return requestToken != null;
  }

  CopyRequest request(ApiClient client, ResourceResolver.Kind kind, ResolvedResource source)
      throws IOException, InterruptedException, CommandFailure {
    List<CopyTargetRequest> targetRequests = new ArrayList<>();
    for (String target : expandTargets(client, source.region())) {
      targetRequests.add(targetRequest(client, kind, target));
    }
    boolean isImage = kind == ResourceResolver.Kind.IMAGE;
    return new CopyRequest(
        requestToken == null ? "cli-" + UUID.randomUUID() : requestToken,
        source.region(),
        isImage ? Optional.of(source.id()) : Optional.empty(),
        isImage ? Optional.empty() : Optional.of(source.id()),
        targetRequests,
        Optional.ofNullable(priority),
        Optional.ofNullable(maxRate),
        dryRun ? Optional.of(true) : Optional.empty(),
        transfer.apiName());
  }

  /** The values of {@code --to}. {@code all} means every region but the source's. */
  private List<String> expandTargets(ApiClient client, String source)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> wildcard = TargetRegionArgument.findWildcard(targets);
    return wildcard.isEmpty()
        ? targets
        : TargetRegionArgument.expand(
            targets,
            wildcard.get(),
            RegionResolver.listRegions(client).stream()
                .filter(region -> !region.equals(source))
                .toList());
  }

  private CopyTargetRequest targetRequest(ApiClient client, ResourceResolver.Kind kind, String text)
      throws IOException, InterruptedException, CommandFailure {
    TargetRegionArgument argument = TargetRegionArgument.parse(text);
    EncryptionKeyChoice key =
        text.contains("=")
            ? EncryptionKeyChoice.of(client, argument.region(), argument.key())
            : EncryptionKeyChoice.NONE;
    Optional<String> baseId =
        base == null
            ? Optional.empty()
            : new ResourceResolver(client).idOfBase(kind, base, argument.region(), hasToken());
    return new CopyTargetRequest(
        argument.region(),
        key.encrypt(),
        key.keyId(),
        Optional.ofNullable(name),
        metadata.description(),
        metadata.resourceGroup(),
        metadata.tags(),
        Optional.empty(),
        baseId);
  }
}
