package io.sealift.cli.command.image;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.argument.ResourceResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.version.ImageNameLookup;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.input.DiskInput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.HashedDisk;
import io.sealift.client.trust.PublisherSigningKey;
import io.sealift.model.AccountId;
import io.sealift.model.Plurals;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SignatureJson;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.VersionSignature;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image sign}: adds a signature to a version that exists. */
@Command(
    name = "sign",
    description = {
      "Add your signature to a version, for example with a new key. No version is created.",
      "It needs the disk that you have built, so that you never sign bytes that only the cluster"
          + " vouches for."
    })
public final class ImageSignCommand extends ClientCommand {
  /**
   * If the FILE argument is smaller than this, the command checks whether the user has passed the
   * SSH key instead of the disk by mistake.
   */
  private static final int MAX_KEY_FILE_BYTES = 16 << 10;

  @Parameters(index = "0", paramLabel = "VERSION", description = "The version, as web:7.")
  private String version = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "Its system disk or OVA, as for 'image import'.")
  private String argument = "";

  @Option(
      names = "--sign",
      paramLabel = "KEY",
      description = "The SSH key, as for 'image import'; ~/.ssh/id_ed25519 by default.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path keyFile;

  @Mixin private BootOptions bootOptions = new BootOptions();

  @Mixin private ImportFileOptions fileOptions;

  @Mixin private DownloadOptions downloadOptions = new DownloadOptions();

  /**
   * Creates the command.
   *
   * @param geometry returns the block and segment sizes for a disk size in bytes
   */
  public ImageSignCommand(LongFunction<SnapshotGeometry> geometry) {
    this.fileOptions = new ImportFileOptions(geometry);
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    ImageName name =
        ImageName.parse(version)
            .filter(parsed -> parsed.version().orElse("").matches("[0-9]{1,9}"))
            .orElseThrow(() ->
                CommandFailure.usage("VERSION: must be a name with its number, such as web:7"));
    DiskInput input = DiskInput.parse(argument, "FILE");
    requireNotKeyFile(input);
    fileOptions.check(input);
    String home = environment().getOrDefault("HOME", System.getProperty("user.home"));
    PublisherSigningKey key =
        PublisherSigningKey.open(
            Objects.requireNonNullElse(keyFile, Path.of(home, ".ssh", "id_ed25519")),
            environment());
    ImageJson image = new ResourceResolver(client).image(version, Optional.empty()).image();
    ImageDigest digest = computeDigest(input);
    Build build =
        image
            .build()
            .filter(imageBuild -> imageBuild.digest().equals(digest))
            .orElseThrow(() ->
                CommandFailure.refused(
                        "%s is not %s, which has %s and another digest than %s; nothing was signed"
                            .formatted(
                                input.fileName().orElse("the disk"),
                                version,
                                Plurals.of(image.disks().size(), "disk"),
                                digest))
                    .with(Remedy.of("to compare", "image show", version)));
    requireExpectedBootFacts(client, name, build);
    Optional<String> owner = name.account().or(hints()::account);
    var statement =
        new PublisherStatement(
            owner.isPresent() ? new AccountId(owner.get()) : siteRouter(client).account(),
            name.name(),
            Integer.parseInt(name.version().orElseThrow()),
            build);
    PublisherSignature signature = key.sign(statement);
    client.call(VersionApi.SIGN_VERSION, new VersionSignature(version, signature.armored()));
    siteSync().await();
    commandOutput.result(
        new SignatureJson(
            signature.signer(), Optional.empty(), signature.text(), signature.armored()));
    commandOutput.line(ImportSigner.signedMessage(statement, key));
    ImageNameLookup.find(client, name.name(), 1)
        .flatMap(NameJson::rule)
        .flatMap(NameJson.Rule::trust)
        .filter(keys ->
            keys.stream().noneMatch(trusted -> trusted.fingerprint().equals(key.fingerprint())))
        .ifPresent(keys ->
            warn(
                "the rule of %s does not have this key, so this signature releases nothing"
                    .formatted(name.name())));
  }

  /**
   * Refuses to sign unless the version's boot mode, architecture and platform match the user's
   * options, which default to the latest version's values. An attacker could have imported the
   * genuine bytes with other boot facts.
   */
  private void requireExpectedBootFacts(ApiClient client, ImageName name, Build build)
      throws IOException, InterruptedException, CommandFailure {
    Build latest = new Build(build.digest(), Optional.empty(), Optional.empty(), Optional.empty());
    try {
      String bareName = name.account().map(account -> account + "/").orElse("") + name.name();
      latest =
          new ResourceResolver(client)
              .image(bareName, Optional.empty())
              .image()
              .build()
              .orElse(latest);
    } catch (RestFailure e) {
      if (!e.isFinalRefusal()) {
        throw e;
      }
    }
    Build expected =
        bootOptions.applyTo(
            new Build(build.digest(), latest.bootMode(), latest.architecture(), latest.platform()));

    if (!expected.isSameAs(build)) {
      throw CommandFailure.refused(
          "%s is for %s, and not for %s; if that is right, say so with --boot-mode, --architecture or --platform"
              .formatted(
                  version,
                  ImportSigner.formatBootFacts(build),
                  ImportSigner.formatBootFacts(expected)));
    }
  }

  private void requireNotKeyFile(DiskInput input) throws IOException, CommandFailure {
    if (input instanceof DiskInput.FromFile file
        && Files.isRegularFile(file.path())
        && Files.size(file.path()) < MAX_KEY_FILE_BYTES
        && new String(SymlinkSafeFile.readAllBytes(file.path()), StandardCharsets.ISO_8859_1)
            .matches("(?s)(-----BEGIN |ssh-|ecdsa-).*")) {
      throw CommandFailure.usage(
              "FILE: must be the disk that you have built, and %s is a key".formatted(file.path()))
          .with(Remedy.of("name both", "image sign", version, "DISK", "--sign", file.path()));
    }
  }

  private ImageDigest computeDigest(DiskInput input)
      throws IOException, InterruptedException, CommandFailure {
    try (ImportInput importInput =
            downloadOptions.resolve(
                input,
                environment(),
                () -> fileOptions.downloadDirectory(environment()),
                messages());
        ProgressDisplay display = progress()) {
      return HashedDisk.digest(fileOptions.hash(importInput, input(), display, messages()));
    }
  }
}
