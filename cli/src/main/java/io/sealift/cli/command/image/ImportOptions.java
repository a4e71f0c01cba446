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
  private static final int MAX_NAME = 128;
  private static final Pattern WITH_VERSION = Pattern.compile("(.+):([0-9]{1,9})");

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

  @Mixin private ImageMetadataOptions labels = new ImageMetadataOptions();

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

  @Mixin private BootOptions machine = new BootOptions();

  @Mixin private TransferModeOption transfer = new TransferModeOption();

  /**
   * Returns the transfer mode from {@code --transfer}, or else the default in the coordinator's
   * response.
   */
  TransferMode transfer(ImportAnswer answer) {
    return transfer.orDefault(answer.transfer().orElseThrow());
  }

  /**
   * Builds the import request from the options; the caller adds the disks and the base image later.
   * Each run of the command gets a new idempotency token.
   */
  ImportRequest request(ApiClient client, DiskInput file)
      throws IOException, InterruptedException, CommandFailure {
    if (name == null && file.fileName().isEmpty()) {
      throw CommandFailure.usage(
          "--name: is needed with "
              + (file instanceof DiskInput.FromFile ? "standard input" : "this URL"));
    }
    Optional<Matcher> numbered =
        Optional.ofNullable(name).map(WITH_VERSION::matcher).filter(Matcher::matches);
    String image =
        name == null
            ? nameOf(file.fileName().orElseThrow())
            : numbered.map(parts -> parts.group(1)).orElse(name);
    String chosen =
        numbered.isPresent()
            ? RegionResolver.choose(client, Optional.ofNullable(region))
            : RegionResolver.forNewVersion(client, Optional.ofNullable(region), image);
    EncryptionKeyChoice choice =
        key == null ? EncryptionKeyChoice.NONE : EncryptionKeyChoice.of(client, chosen, key);
    return machine
        .addTo(ImportRequestBuilder.builder())
        .requestToken("import-" + UUID.randomUUID())
        .region(chosen)
        .name(image)
        .version(numbered.map(parts -> Integer.valueOf(parts.group(2))))
        .disks(List.of())
        .description(labels.description())
        .resourceGroup(labels.resourceGroup())
        .tags(labels.tags())
        .label(Optional.ofNullable(label))
        .encrypt(choice.encrypt())
        .keyId(choice.keyId())
        .transfer(transfer.word())
        .build();
  }

  /**
   * Returns the id of the image that {@code --base} names.
   *
   * @param mayContinue whether the command may be resuming an import; a missing base image is then
   *     no error
   */
  Optional<String> baseId(
      ApiClient client, String chosenRegion, boolean mayContinue, Consumer<String> notes)
      throws IOException, InterruptedException, CommandFailure {
    if (base == null) {
      return Optional.empty();
    }
    Optional<String> id =
        new ResourceResolver(client)
            .idOfOlderVersion(ResourceResolver.Kind.IMAGE, base, chosenRegion, mayContinue);
    if (id.isEmpty()) {
      notes.accept(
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
    String allowed = stem.replaceAll("[^\\p{L}\\p{N}._-]+", "-");
    String name = allowed.matches("(?!aliyun)\\p{L}.+") ? allowed : "image-" + allowed;
    return name.substring(0, Math.min(name.length(), MAX_NAME));
  }
}
