package io.sealift.system.cluster;

import com.aliyun.ecs20140526.Client;
import com.aliyun.ecs20140526.models.CopyImageRequest;
import com.aliyun.ecs20140526.models.DescribeImagesRequest;
import com.aliyun.ecs20140526.models.DescribeImagesResponseBody.DescribeImagesResponseBodyImagesImage;
import com.aliyun.teaopenapi.models.Config;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The example of {@code docs/guides/clients.md}. The page contains the marked part of this file.
 */
final class CopyImageExample {
  private CopyImageExample() {}

  // begin
  /** Creates a client. The URL is such as "https://coordinator.example:8080". */
  static Client client(URI url, String accessKeyId, String accessKeySecret) throws Exception {
    return new Client(
        new Config()
            .setEndpoint(url.getAuthority())
            .setProtocol(url.getScheme())
            .setAccessKeyId(accessKeyId)
            .setAccessKeySecret(accessKeySecret));
  }

  /** Copies an image, encrypted with the target region's service key, and waits up to an hour. */
  static String copyEncrypted(Client ecs, String imageId, String from, String to) throws Exception {
    String copy =
        ecs.copyImage(
                new CopyImageRequest()
                    .setRegionId(from)
                    .setImageId(imageId)
                    .setDestinationRegionId(to)
                    .setDestinationImageName("web_from_" + from)
                    .setEncrypted(true))
            .getBody()
            .getImageId();
    // Without a status, only available images are returned.
    DescribeImagesRequest look =
        new DescribeImagesRequest()
            .setRegionId(to)
            .setImageId(copy)
            .setStatus("Waiting,Creating,Available,CreateFailed");
    Instant deadline = Instant.now().plus(Duration.ofHours(1));
    while (Instant.now().isBefore(deadline)) {
      List<DescribeImagesResponseBodyImagesImage> found =
          ecs.describeImages(look).getBody().getImages().getImage();
      if (found.isEmpty()) {
        throw new IllegalStateException("the copy was cancelled");
      }
      switch (found.get(0).getStatus()) {
        case "Available" -> {
          return copy;
        }
        case "CreateFailed" -> throw new IllegalStateException("the copy failed");
        default -> TimeUnit.SECONDS.sleep(1); // found.get(0).getProgress() is in percent.
      }
    }
    throw new TimeoutException("image %s is still being copied".formatted(copy));
  }
  // end
}
