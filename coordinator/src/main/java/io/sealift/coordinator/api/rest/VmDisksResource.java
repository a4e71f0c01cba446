package io.sealift.coordinator.api.rest;

import io.sealift.api.RefusedException;
import io.sealift.api.VmDiskApi;
import io.sealift.api.VmDiskApi.DiskKey;
import io.sealift.api.VmDiskApi.DiskPassphrase;
import io.sealift.api.VmDiskApi.HoldAdded;
import io.sealift.api.VmDiskApi.NewDiskKey;
import io.sealift.api.VmDiskApi.NewHold;
import io.sealift.coordinator.account.Permissions;
import io.sealift.coordinator.api.agent.AgentKeyUses;
import io.sealift.coordinator.api.agent.CiphertextBlob;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.rules.FieldRules;
import io.sealift.coordinator.rules.KeyRules;
import io.sealift.coordinator.state.FamilyId;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.ImageId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.protocol.KeyUse;
import io.sealift.protocol.WrappedKey;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The passphrases of VMs' disks, and the holds of linked disks. */
public record VmDisksResource(ClusterView view, Commands commands, AgentKeyUses keyUses) {
  private static final String ID = "imageId";
  private static final Pattern DISK_ID =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  public void addTo(Routes routes) {
    routes
        .forViewersToo(VmDiskApi.CREATE_DISK_KEY, this::createDiskKey)
        .forViewersToo(VmDiskApi.UNWRAP_DISK_KEY, this::unwrapDiskKey)
        .forViewersToo(VmDiskApi.ADD_HOLD, this::addHold)
        .deleteForViewersToo(VmDiskApi.REMOVE_HOLD, this::removeHold);
  }

  /** Creates a passphrase for a VM's disk that is made from an own or shared image. */
  private CompletionStage<Response> createDiskKey(Call call) {
    ImageId id = call.id(ID, ImageId::new);
    Image image = view.read(state -> DownloadsResource.visible(state, call, id));
    NewDiskKey body = call.body(NewDiskKey.class);
    KeyReference key =
        view.read(state -> KeyRules.forDisk(state, call.account(), image, body.key()));
    FamilyId family = image.version().family();
    KeyUse.VmDisk disk = new KeyUse.VmDisk(diskId(body.diskId()), family.account(), family.name());
    return keyUses
        .ask(image.region(), new KeyUse.NewPassphrase(call.account(), key, disk), call.trace())
        .thenApply(done -> Response.ok(passphrase(image.region(), disk, done)));
  }

  /** Returns the passphrase of a VM's disk. Its key must be enabled; its image may be deleted. */
  private CompletionStage<Response> unwrapDiskKey(Call call) {
    DiskKey body = call.body(DiskKey.class);
    RegionId region = FieldRules.region("region", body.region().value(), view.regions());
    if (!body.family().matches("[^/]{1,256}")) {
      throw RefusedException.invalid("family", "must be the name of an image");
    }
    KeyUse.VmDisk disk = new KeyUse.VmDisk(diskId(body.diskId()), body.owner(), body.family());

    Permissions.requireName(call.identity(), new FamilyId(disk.owner(), disk.family()), region);
    WrappedKey wrapped = CiphertextBlob.parseKey(body.ciphertextBlob());
    KeyUse use =
        view.read(
            state -> {
              KeyRules.requireUnwrapping(state, call.account(), wrapped.keyId());
              return new KeyUse.OpenPassphrase(call.account(), wrapped, disk);
            });
    return keyUses
        .ask(region, use, call.trace())
        .thenApply(done -> Response.ok(passphrase(region, disk, done)));
  }

  private DiskPassphrase passphrase(RegionId region, KeyUse.VmDisk disk, KeyUse.Done done) {
    String keyName =
        view.read(
            state ->
                KeyAlias.nameOf(
                    state,
                    state.key(done.keyId()).filter(RegionKey::isOfRegion).isPresent()
                        ? KeyReference.SERVICE
                        : KeyReference.of(done.keyId())));
    return new DiskPassphrase(
        done.plaintext().orElseThrow(),
        keyName,
        new DiskKey(
            disk.diskId().toString(),
            region,
            disk.owner(),
            disk.family(),
            CiphertextBlob.of(done)));
  }

  /**
   * Keeps an own image from deletion and retention. Repeating the request returns the same hold.
   */
  private CompletionStage<Response> addHold(Call call) {
    ImageId id = call.id(ID, ImageId::new);
    NewHold body = call.body(NewHold.class);
    return commands.send(
        call,
        new CatalogCommand.AddHold(id, diskId(body.diskId()), body.host(), body.path()),
        hold -> Response.ok(new HoldAdded(hold)));
  }

  /** Removes a hold. The cluster cannot check whether its disk still needs the image. */
  private CompletionStage<Response> removeHold(Call call) {
    return commands.send(
        call,
        new CatalogCommand.RemoveHold(
            call.id(ID, ImageId::new), call.id("holdId", String::valueOf)),
        hold -> Response.empty());
  }

  private static UUID diskId(String text) {
    if (!DISK_ID.matcher(text).matches()) {
      throw RefusedException.invalid("diskId", "must be a UUID in lower case");
    }
    return UUID.fromString(text);
  }
}
