package io.sealift.cli.command.vm;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.argument.ReadableImageLookup;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.argument.TrustedPublishersOption;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.NoCoordinatorException;
import io.sealift.client.format.Qcow2FileWriter;
import io.sealift.client.remote.RemoteImage;
import io.sealift.client.remote.RemoteImagePool;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.HostApi.DiskPassphrase;
import io.sealift.protocol.view.HostApi.NewDiskKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code disk create}: writes the disks of a new VM. */
@Command(
    name = "create",
    description = {
      "Create an encrypted qcow2 disk for a VM from an image.",
      "FILE.key gets the wrapped passphrase. Further disks are named as vm1-disk1.qcow2."
    })
public final class DiskCreateCommand extends ClientCommand {
  private static final String EXTENSION = ".qcow2";

  @Mixin private ResourceArgument source = new ResourceArgument();

  @Option(
      names = {"--output", "-o"},
      required = true,
      paramLabel = "FILE",
      description = "The new file, as vm1.qcow2. It must not exist.")
  private Path output = Path.of("");

  @Option(
      names = "--linked",
      paramLabel = "SOCKET",
      description =
          "Copy nothing: the disk reads the image from this socket of 'image serve'. It holds the"
              + " image until 'disk detach'.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path socket;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "Wrap the passphrase with this key of yours, or service. By default, with the image's"
              + " key.")
  private @Nullable String key;

  @Option(names = "--plain", description = "Do not encrypt the disk.")
  private boolean plain;

  @Mixin private TrustedPublishersOption trust = new TrustedPublishersOption();

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    checkOptions();
    TrustedPublishersOption.ImageVerifier verifier = trust.open(messages());
    SiteRequestRouter sites = siteRouter(client);
    ImageFound lookup =
        sites.ask(source.region(), site -> site.findReadable(source.name()), () -> find(client));
    printVersionNotice(lookup);
    ImageJson image = lookup.image();
    verifier.require(source.name(), sites.account(), image);
    boolean isOwnImage = image.keyName().isPresent();
    if (socket != null && isOwnImage) {
      requireHeadOffice(client, image);
    }
    List<VmDiskFile> disks = new ArrayList<>();
    try (DiskCreationTransaction transaction =
        new DiskCreationTransaction(new DiskHoldClient(client), messages(), hints())) {
      for (int diskIndex = 0; diskIndex < image.disks().size(); diskIndex++) {
        transaction.reserve(file(diskIndex));
      }
      for (int diskIndex = 0; diskIndex < image.disks().size(); diskIndex++) {
        disks.add(write(sites, image, diskIndex));
      }
      transaction.publish(disks, socket != null && isOwnImage);
    }
    if (socket != null && !isOwnImage) {
      warn(
          "a shared image cannot be held; the disk stops working if its owner deletes or"
              + " unshares "
              + ImageNames.version(image));
    }
    if (image.bootMode().orElse("").toLowerCase(Locale.ROOT).startsWith("uefi")) {
      warn(
          "this image needs UEFI; add --boot uefi to virt-install, or -bios"
              + " /usr/share/ovmf/OVMF.fd to QEMU");
    }
    new VmDiskPrinter(spec(), commandOutput)
        .print(
            disks, disk -> "created %s from %s".formatted(disk.path(), ImageNames.version(image)));
  }

  private void checkOptions() throws CommandFailure {
    if (plain && key != null) {
      throw CommandFailure.usage("--key: a disk with --plain has no key");
    }
    if (!output.toString().endsWith(EXTENSION)) {
      throw CommandFailure.usage("--output: the name must end in " + EXTENSION);
    }
    if (!TextSanitizer.isPrintable(output.toAbsolutePath().toString())) {
      throw CommandFailure.usage("--output: " + TextSanitizer.UNSAFE_TEXT_MESSAGE);
    }
  }

  /**
   * Looks up the source image at the coordinator. Fails if several regions are possible, because
   * the new disk will depend on the chosen region's key for good.
   */
  private ImageFound find(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    if (source.region().isPresent()) {
      RegionResolver.requireKnown(client, source.region().get());
    }
    Optional<String> region = RegionResolver.forReading(client, source.region(), source.name());
    ImageFound lookup = ReadableImageLookup.find(client, source.name(), region);
    ImageJson image = lookup.image();
    if (image.disks().isEmpty()) {
      throw CommandFailure.refused(
          "the copy of %s has failed; copy it again first".formatted(ImageNames.version(image)));
    }
    return lookup;
  }

  private static void requireHeadOffice(ApiClient client, ImageJson image)
      throws IOException, InterruptedException, CommandFailure {
    try {
      var _ = client.call(ImageApi.GET_IMAGE.of(image.imageId()));
    } catch (NoCoordinatorException e) {
      throw CommandFailure.failed(
          "--linked: a hold needs the head office, but no cluster answers at %s; wait, or leave out --linked"
              .formatted(client.endpoint()),
          e);
    }
  }

  private Path file(int diskIndex) {
    return VmDiskFile.pathOf(output, diskIndex);
  }

  private VmDiskFile write(SiteRequestRouter sites, ImageJson image, int diskIndex)
      throws IOException, InterruptedException, CommandFailure {
    ImageId imageId = image.imageId();
    UUID diskId = UUID.randomUUID();
    Optional<DiskPassphrase> secret =
        plain ? Optional.empty() : Optional.of(createPassphrase(sites, image, diskId));
    Qcow2FileWriter writer =
        new Qcow2FileWriter(
            DiskCreationTransaction.tempFileOf(file(diskIndex)),
            secret.map(DiskPassphrase::passphrase));
    if (socket == null) {
      copy(sites, image, diskIndex, writer);
    } else {
      BackingFile backing = BackingFile.at(socket, image, diskIndex);
      writer.link(backing.export(), backing.sizeBytes());
    }
    secret.ifPresent(passphrase ->
        printNote(
            "%s opens only with %s and the key '%s' of region %s"
                .formatted(
                    file(diskIndex),
                    VmDiskFile.keyFileOf(file(diskIndex)),
                    passphrase.keyName(),
                    image.region().value())));
    return new VmDiskFile(
        file(diskIndex),
        new VmDiskFile.KeyFile(
            diskId,
            imageId,
            ImageNames.version(image),
            image.region().value(),
            socket == null ? Optional.empty() : Optional.of(image.disks().get(diskIndex).digest()),
            secret.map(DiskPassphrase::wrapped)));
  }

  private DiskPassphrase createPassphrase(SiteRequestRouter sites, ImageJson image, UUID diskId)
      throws IOException, InterruptedException, CommandFailure {
    return sites.call(
        image.region().value(),
        HostApi.CREATE_DISK_KEY,
        new NewDiskKey(diskId, image.owner(), image.name(), keyFor(image)));
  }

  /**
   * Returns the key that encrypts the new disk's passphrase: {@code --key} if given, else the
   * user's key that encrypts the image, else the region's service key.
   */
  private String keyFor(ImageJson image) throws CommandFailure {
    if (key != null) {
      return key;
    }
    if (image.hasOwnersKey()) {
      throw CommandFailure.refused(
          "--key: the key of this shared image belongs to its owner; choose one of your keys, or"
              + " service, with --key");
    }
    return image
        .keyId()
        .filter(keyId -> !keyId.equals(KeyReference.SERVICE))
        .map(Object::toString)
        .orElse("service");
  }

  private void copy(SiteRequestRouter sites, ImageJson image, int diskIndex, Qcow2FileWriter writer)
      throws IOException, InterruptedException, CommandFailure {
    try (ProgressDisplay display = progress();
        RemoteImagePool images =
            new RemoteImagePool(sites, image.region().value(), _ -> true, messages());
        RemoteImage remoteImage = images.open(image.imageId())) {
      String label = String.valueOf(file(diskIndex).getFileName());
      new RemoteDiskCopier(
              remoteImage.disk(diskIndex, Optional.of(image.disks().get(diskIndex).digest())))
          .writeTo(writer, (done, total) -> display.report(label, "writing", done, total));
    } catch (FailureException e) {
      throw new CommandFailure(
          e.code() == FailureCode.TICKET_REFUSED ? ExitCode.REFUSED : ExitCode.FAILED,
          "cannot read %s: %s".formatted(ImageNames.version(image), e.getMessage()),
          e);
    }
  }
}
