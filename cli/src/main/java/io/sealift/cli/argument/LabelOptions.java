package io.sealift.cli.argument;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The labels of a new image beside its name. */
public final class LabelOptions {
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

  /** Adds the labels to a request for an image. */
  public void addTo(ObjectNode image) {
    if (description != null) {
      image.put("description", description);
    }
    if (resourceGroup != null) {
      image.put("resourceGroup", resourceGroup);
    }
    if (!tags.isEmpty()) {
      ObjectNode given = image.putObject("tags");
      tags.forEach(given::put);
    }
  }
}
