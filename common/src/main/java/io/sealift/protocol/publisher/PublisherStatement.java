package io.sealift.protocol.publisher;

import io.sealift.model.AccountId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageJson;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The statement that a publisher signs: a version has this digest, boot mode, architecture and
 * platform. The version number is included, so a signature never fits a later version, even of the
 * same bytes.
 *
 * @param name without the owner, as {@code web}
 */
public record PublisherStatement(AccountId owner, String name, int version, Build build) {

  /** Returns the statement of an image. Empty if the image has failed, and so has no digest. */
  public static Optional<PublisherStatement> of(ImageJson image) {
    return image
        .build()
        .map(build -> new PublisherStatement(image.owner(), image.name(), image.version(), build));
  }

  /**
   * Returns the line that is signed, without its line feed: {@code sealift/1/image name=acme/web
   * version=7 digest=…}. Different statements never produce the same line.
   */
  public String text() {
    Build normalized = build.normalized();
    return "sealift/1/image name=%s/%s version=%s digest=%s boot-mode=%s architecture=%s platform=%s"
        .formatted(
            owner,
            urlEncode(name),
            version,
            normalized.digest(),
            urlEncode(normalized.bootMode().orElseThrow()),
            urlEncode(normalized.architecture().orElseThrow()),
            urlEncode(normalized.platform().orElseThrow()));
  }

  /**
   * URL-encodes a value, so that a hostile head office cannot inject further fields or a second
   * statement.
   */
  private static String urlEncode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }
}
