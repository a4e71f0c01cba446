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

  @Mixin private ImageMetadataOptions labels = new ImageMetadataOptions();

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
    List<CopyTargetRequest> list = new ArrayList<>();
    for (String target : targets(client, source.region())) {
      list.add(target(client, kind, target));
    }
    boolean isImage = kind == ResourceResolver.Kind.IMAGE;
    return new CopyRequest(
        requestToken == null ? "cli-" + UUID.randomUUID() : requestToken,
        source.region(),
        isImage ? Optional.of(source.id()) : Optional.empty(),
        isImage ? Optional.empty() : Optional.of(source.id()),
        list,
        Optional.ofNullable(priority),
        Optional.ofNullable(maxRate),
        dryRun ? Optional.of(true) : Optional.empty(),
        transfer.word());
  }

  /** The values of {@code --to}. {@code all} means every region but the source's. */
  private List<String> targets(ApiClient client, String source)
      throws IOException, InterruptedException, CommandFailure {
    Optional<String> all = TargetRegionArgument.allIn(targets);
    return all.isEmpty()
        ? targets
        : TargetRegionArgument.expand(
            targets,
            all.get(),
            RegionResolver.all(client).stream().filter(region -> !region.equals(source)).toList());
  }

  private CopyTargetRequest target(ApiClient client, ResourceResolver.Kind kind, String text)
      throws IOException, InterruptedException, CommandFailure {
    TargetRegionArgument to = TargetRegionArgument.parse(text);
    EncryptionKeyChoice key =
        text.contains("=")
            ? EncryptionKeyChoice.of(client, to.region(), to.key())
            : EncryptionKeyChoice.NONE;
    Optional<String> baseId =
        base == null
            ? Optional.empty()
            : new ResourceResolver(client).idOfOlderVersion(kind, base, to.region(), hasToken());
    return new CopyTargetRequest(
        to.region(),
        key.encrypt(),
        key.keyId(),
        Optional.ofNullable(name),
        labels.description(),
        labels.resourceGroup(),
        labels.tags(),
        Optional.empty(),
        baseId);
  }
}
