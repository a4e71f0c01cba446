package io.sealift.cli.argument;

import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.remote.RemoteImagePool;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.util.Optional;

/** Looks up an image that a VM is about to read. The image's copy job may still be running. */
public final class ReadableImageLookup {
  private ReadableImageLookup() {}

  /**
   * Looks up an image, and checks that it can be read.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if the image does not exist in the region
   */
  public static ImageFound find(ApiClient client, String name, Optional<String> region)
      throws IOException, InterruptedException, CommandFailure {
    ImageFound image;
    try {
      image = new ResourceResolver(client).image(name, region);
    } catch (RestFailure e) {
      if (e.is(RefusalReason.NOT_IN_REGION) && region.isPresent()) {
        throw CommandFailure.notFound(e.reason(), e)
            .with(
                Remedy.of(
                    "you can read a version as soon as its copy is requested",
                    "image copy",
                    name,
                    "--to",
                    region.get()));
      }
      throw e;
    }
    RemoteImagePool.requireReadable(client, image.image());
    return image;
  }
}
