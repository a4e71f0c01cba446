package io.sealift.client.trust;

import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AccountId;
import io.sealift.model.release.NewerFormatDetector;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.SignatureJson;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The public keys of the publishers that a user trusts. They come only from a local file, so
 * nothing in the cluster can change them.
 *
 * @param keys at least one
 */
public record TrustedKeysFile(Path path, List<PublisherKey> keys) {

  /**
   * Reads SSH public keys from a file in {@code .pub} or {@code allowed_signers} format. One
   * invalid line fails the whole file, because a user would not notice a skipped key.
   *
   * @throws CommandFailure with {@code USAGE} if the file is missing, or is no list of public keys
   */
  public static TrustedKeysFile read(Path path) throws IOException, CommandFailure {
    if (Files.notExists(path) || Files.isDirectory(path)) {
      throw CommandFailure.usage(
          "--trust: %s: %s".formatted(path, Directories.missingFileReason(path)));
    }
    String text = SshKeyText.read(path).orElse("");
    if (SshKeyText.hasPrivateKey(text)) {
      throw CommandFailure.usage(
          "--trust: %1$s is a private key; give the public one, %1$s.pub".formatted(path));
    }
    List<PublisherKey> keys = new ArrayList<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      try {
        if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
          keys.add(PublisherKey.parse(lines.get(i)));
        }
      } catch (IllegalArgumentException e) {
        throw CommandFailure.usage(
            "--trust: line %d of %s %s".formatted(i + 1, path, e.getMessage()), e);
      }
    }
    if (keys.isEmpty()) {
      throw CommandFailure.usage(
          "--trust: %s is not a list of public SSH keys, as id_ed25519.pub is".formatted(path));
    }
    return new TrustedKeysFile(path, List.copyOf(keys));
  }

  /**
   * Refuses an image unless one of the keys has signed its name, number, digest and boot facts.
   * Readers then check the bytes against that digest.
   *
   * @param requestedName the image name that the user typed; checked because the cluster could
   *     substitute another signed image
   * @param account the account of this host's access key, which owns the image if {@code
   *     requestedName} names no other
   * @return the signer's name, or else the key's fingerprint
   * @throws UntrustedImageException if the image is not the named one, or no trusted key has signed
   *     it
   */
  public String require(String requestedName, AccountId account, ImageJson image)
      throws UntrustedImageException {
    String version = ImageNames.version(image);
    if (ImageName.parse(requestedName).filter(name -> matchesImage(name, image)).isEmpty()) {
      throw new UntrustedImageException(
          "--trust: the cluster says that \"%s\" is %s; a signature is for a name, so give the name"
              .formatted(requestedName, version));
    }
    String owner =
        ImageName.parse(requestedName).flatMap(ImageName::account).orElse(account.value());
    if (!owner.equals(image.owner().value())) {
      throw new UntrustedImageException(
          "--trust: \"%s\" means an image of account %s, but the cluster offers one of account %s; tell your administrator, because the head office may be compromised"
              .formatted(requestedName, owner, image.owner()));
    }
    List<SignatureJson> signatures = image.signatures().orElse(List.of());
    List<String> signers =
        PublisherStatement.of(image).stream()
            .flatMap(statement ->
                signatures.stream()
                    .flatMap(signature ->
                        PublisherSignature.tryVerify(statement, signature.signature()).stream()))
            .map(PublisherSignature::signer)
            .toList();
    Optional<PublisherKey> trustedKey =
        keys.stream().filter(key -> signers.contains(key.fingerprint())).findFirst();
    if (trustedKey.isPresent()) {
      return trustedKey.get().name().orElse(trustedKey.get().fingerprint());
    }
    List<NewerReleaseException> newerFormats =
        signatures.stream()
            .flatMap(
                signature -> NewerFormatDetector.detect(signature.text(), "sealift/1/").stream())
            .toList();
    if (!newerFormats.isEmpty() && signers.size() + newerFormats.size() == signatures.size()) {
      throw new UntrustedImageException(
          "--trust: cannot check %s, because its signature %s"
              .formatted(version, newerFormats.get(0).getMessage()));
    }
    String reason =
        signers.size() < signatures.size()
            ? "it has a signature that does not fit it, so the cluster may be compromised"
            : signers.isEmpty()
                ? "it is unsigned"
                : "it is signed only by " + String.join(", ", signers);
    throw new UntrustedImageException(
        "no key in %s has signed %s: %s".formatted(path, version, reason));
  }

  private static boolean matchesImage(ImageName name, ImageJson image) {
    return name.name().equals(image.name())
        && name.version().orElse("latest").matches("latest|0*" + image.version());
  }
}
