package io.sealift.cli.argument;

import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.client.trust.DigestCheck;
import io.sealift.client.trust.TrustedKeysFile;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImageJson;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The option {@code --trust}, which names a file with trusted publishers' SSH keys. It is for
 * commands that read an image once, such as {@code image export}.
 */
public final class TrustedPublishersOption {
  /**
   * The value of {@code --trust} that removes a signature requirement that an earlier command has
   * saved.
   */
  public static final String NONE = "none";

  @Option(
      names = "--trust",
      paramLabel = "FILE",
      description =
          "Accept only a version that one of the public SSH keys in this file has signed.")
  private @Nullable Path file;

  /**
   * Checks an image's digest and, with {@code --trust}, its publisher's signature, before the
   * command reads the image.
   */
  public interface ImageVerifier {
    /**
     * Checks the image's digest against its disks' digests, and against the digest in the user's
     * argument {@code reference}, if that has one. With {@code --trust}, also checks that a trusted
     * publisher has signed the image, and that a bare name has resolved to an image of {@code
     * account}.
     *
     * @throws UntrustedImageException if the digest does not match, or a required signature is
     *     missing
     */
    void require(String reference, AccountId account, ImageJson image)
        throws UntrustedImageException;
  }

  /**
   * Loads the trusted keys, and returns a verifier for images. Call it before any request, so that
   * a bad file fails early. Without {@code --trust}, the verifier checks only the image's digest.
   *
   * @throws CommandFailure with {@code USAGE} if the file is missing, or is not a list of public
   *     SSH keys
   */
  public ImageVerifier open(UserMessages messages) throws IOException, CommandFailure {
    if (file != null) {
      RootPathChecks.requireSafeContent(file);
    }
    Optional<TrustedKeysFile> trustedKeys =
        file == null ? Optional.empty() : Optional.of(TrustedKeysFile.read(file));
    return (reference, account, image) -> {
      DigestCheck.require(reference, image);
      if (trustedKeys.isPresent()) {
        messages.accept(
            "%s is signed by %s"
                .formatted(
                    ImageNames.version(image),
                    trustedKeys.get().require(reference, account, image)));
      }
    };
  }
}
