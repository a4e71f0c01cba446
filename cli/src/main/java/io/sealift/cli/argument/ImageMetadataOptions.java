package io.sealift.cli.argument;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for a new image's description, resource group and tags. */
public final class ImageMetadataOptions {
  @Option(names = "--description", paramLabel = "TEXT", description = "Description of the image.")
  private @Nullable String description;

  @Option(
      names = "--resource-group",
      paramLabel = "GROUP",
      description = "Resource group of the image.")
  private @Nullable String resourceGroup;

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      description = "Tag; repeat the option for more.")
  private Map<String, String> tags = new LinkedHashMap<>();

  public Optional<String> description() {
    return Optional.ofNullable(description);
  }

  public Optional<String> resourceGroup() {
    return Optional.ofNullable(resourceGroup);
  }

  public Optional<Map<String, String>> tags() {
    return tags.isEmpty() ? Optional.empty() : Optional.of(tags);
  }
}
