package io.sealift.cli.command.version;

import io.sealift.cli.argument.ResourceResolver;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ImageName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The images and accounts of {@code image share} and {@code image unshare}. */
final class ShareArguments {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "web means all versions, web:7 one version in all regions, and an id one image.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "ACCOUNT",
      split = ",",
      description = "Up to 10 other accounts.")
  private List<String> accounts = new ArrayList<>();

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Only the image of a version in this region.")
  private @Nullable String region;

  List<String> accounts() {
    return accounts.stream().distinct().toList();
  }

  /**
   * Returns what to share, as the API expects it: a name ({@code web}), a version ({@code web:7}),
   * or with {@code --region} the id of that version's image in the region.
   */
  String reference(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    if (region == null) {
      return ImageNameLookup.reference(client, name);
    }
    if (!ImageName.hasVersion(name) && !ResourceResolver.Kind.IMAGE.hasIdForm(name)) {
      throw CommandFailure.usage(
          "--region: needs a version, as %s:latest; a share of all versions holds in all regions"
              .formatted(name));
    }
    return new ResourceResolver(client).id(ResourceResolver.Kind.IMAGE, name, Optional.of(region));
  }
}
