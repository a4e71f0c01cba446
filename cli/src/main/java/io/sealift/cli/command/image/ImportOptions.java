package io.sealift.cli.command.image;

import io.sealift.cli.argument.EncryptionKeyChoice;
import io.sealift.cli.argument.ImageMetadataOptions;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.argument.TransferModeOption;
import io.sealift.client.ApiClient;
import io.sealift.client.input.Compression;
import io.sealift.client.input.DiskInput;
import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportRequestBuilder;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that describe the new image of an import. They become the body of {@code POST
 * /v1/imports}.
 */
final class ImportOptions {
  private static final int MAX_NAME_LENGTH = 128;
  private static final Pattern NAME_WITH_VERSION = Pattern.compile("(.+):([0-9]{1,9})");

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Region to import into; by default that of the last import, or your own.")
  private @Nullable String region;

  @Option(
      names = {"-n", "--name"},
      paramLabel = "NAME",
      description =
          "Name of the image, 2 to 128 characters; the file's name by default. With a version, as"
              + " web:7, the file must equal that version, so no new version can result.")
  private @Nullable String name;

  @Mixin private ImageMetadataOptions metadata = new ImageMetadataOptions();

  @Option(
      names = "--label",
      paramLabel = "TEXT",
      description = "Free text for the new version, such as a build number.")
  private @Nullable String label;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "The name or id of your key in that region, service or default; without it, the key of"
              + " the replication rule, or the region's default key.")
  private @Nullable String key;

  @Option(
      names = "--base",
      paramLabel = "NAME",
      description =
          "Similar image in that region. Its equal blocks are not sent. By default, the most"
              + " similar one.")
  private @Nullable String base;

  @Mixin private BootOptions bootOptions = new BootOptions();

  @Mixin private TransferModeOption transfer = new TransferModeOption();

  /**
   * Returns the transfer mode from {@code --transfer}, or else the default in the coordinator's
   * response.
   */
  TransferMode transfer(ImportAnswer response) {
    return transfer.orDefault(response.transfer().orElseThrow());
  }

  /**
   * Builds the import request from the options; the caller adds the disks and the base image later.
   * Each run of the command gets a new idempotency token.
   */
  ImportRequest request(ApiClient client, DiskInput input)
      throws IOException, InterruptedException, CommandFailure {
    if (name == null && input.fileName().isEmpty()) {
      throw CommandFailure.usage(
          "--name: is needed with "
              + (input instanceof DiskInput.FromFile ? "standard input" : "this URL"));
    }
    Optional<Matcher> versionMatch =
        Optional.ofNullable(name).map(NAME_WITH_VERSION::matcher).filter(Matcher::matches);
    String image =
        name == null
            ? nameOf(input.fileName().orElseThrow())
            : versionMatch.map(matcher -> matcher.group(1)).orElse(name);
    String targetRegion =
        versionMatch.isPresent()
            ? RegionResolver.choose(client, Optional.ofNullable(region))
            : RegionResolver.forNewVersion(client, Optional.ofNullable(region), image);
    EncryptionKeyChoice keyChoice =
        key == null ? EncryptionKeyChoice.NONE : EncryptionKeyChoice.of(client, targetRegion, key);
    return bootOptions
        .addTo(ImportRequestBuilder.builder())
        .requestToken("import-" + UUID.randomUUID())
        .region(targetRegion)
        .name(image)
        .version(versionMatch.map(matcher -> Integer.valueOf(matcher.group(2))))
        .disks(List.of())
        .description(metadata.description())
        .resourceGroup(metadata.resourceGroup())
        .tags(metadata.tags())
        .label(Optional.ofNullable(label))
        .encrypt(keyChoice.encrypt())
        .keyId(keyChoice.keyId())
        .transfer(transfer.apiName())
        .build();
  }

  /**
   * Returns the id of the image that {@code --base} names.
   *
   * @param mayContinue whether the command may be resuming an import; a missing base image is then
   *     no error
   */
  Optional<String> baseId(
      ApiClient client, String chosenRegion, boolean mayContinue, Consumer<String> messages)
      throws IOException, InterruptedException, CommandFailure {
    if (base == null) {
      return Optional.empty();
    }
    Optional<String> id =
        new ResourceResolver(client)
            .idOfBase(ResourceResolver.Kind.IMAGE, base, chosenRegion, mayContinue);
    if (id.isEmpty()) {
      messages.accept(
          "--base: region %s has no single image \"%s\"; Sealift chooses the most similar one"
              .formatted(chosenRegion, base));
    }
    return id;
  }

  /** The name for the image of a file: {@code web} for {@code web.qcow2} and {@code web.raw.xz}. */
  static String nameOf(String fileName) {
    String stem =
        Compression.unpackedName(fileName).replaceFirst("(?<=.)\\.[A-Za-z][A-Za-z0-9]*$", "");
    // Avoid names that the API refuses: those with a suffix like ":7", or the prefix "aliyun".
    String sanitized = stem.replaceAll("[^\\p{L}\\p{N}._-]+", "-");
    String name = sanitized.matches("(?!aliyun)\\p{L}.+") ? sanitized : "image-" + sanitized;
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
  }
}
