package io.sealift.cli.argument;

import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The image, snapshot or key that a command works on. */
public final class ResourceArgument {
  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "Its name, its id, or the id's first 12 characters. For an image, web is the latest"
              + " version, web:7 a fixed one, and ACCOUNT/web a shared one.")
  private String name = "";

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Its region, to choose one of several with this name.")
  private @Nullable String region;

  /** The name or id as the user typed it. */
  public String name() {
    return name;
  }

  public Optional<String> region() {
    return Optional.ofNullable(region);
  }

  /**
   * Looks up the object that the argument names.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if none matches, or {@code USAGE} if several do
   */
  public ResolvedResource find(ApiClient client, ResourceResolver.Kind kind)
      throws IOException, InterruptedException, CommandFailure {
    return new ResourceResolver(client).find(kind, name, region());
  }

  /**
   * Looks up the image that the argument names.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if none matches, or {@code USAGE} if several do
   */
  public ImageFound image(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    return new ResourceResolver(client).image(name, region());
  }

  /**
   * Returns the id of the object that the argument names.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if none matches, or {@code USAGE} if several do
   */
  public String id(ApiClient client, ResourceResolver.Kind kind)
      throws IOException, InterruptedException, CommandFailure {
    return new ResourceResolver(client).id(kind, name, region());
  }
}
