package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.CreateImage;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.ExtendedImageAttributesTraitsBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** {@code CreateImage}: creates an image from one snapshot, or from a snapshot for each disk. */
record CreateImageAction(EcsActionContext context) {
  private static final String SECURE_BOOT = "SecureBootOptions.SecureBootSupport";
  private static final String SYSTEM_DEVICE = "/dev/xvda";
  private static final Pattern SIZE = Pattern.compile("[1-9][0-9]{0,4}");
  private static final Pattern DEVICE = Pattern.compile("/dev/xvd[a-z]");

  void addTo(RpcActionRegistrar actions) {
    actions
        .change("CreateImage", this::create)
        .required("RegionId")
        .honoured(
            "SnapshotId",
            "DiskDeviceMapping.N.SnapshotId",
            "DiskDeviceMapping.N.Device",
            "DiskDeviceMapping.N.DiskType",
            "DiskDeviceMapping.N.Size",
            "ImageName",
            "Description",
            "ImageFamily",
            "ImageVersion",
            "Platform",
            "Architecture",
            "BootMode",
            "ResourceGroupId",
            "Features.ImdsSupport",
            SECURE_BOOT,
            "ClientToken",
            "DryRun")
        .tagged()
        .refused(
            "InstanceId",
            404,
            "InvalidInstanceId.NotFound",
            "The specified InstanceId does not exist.")
        .unsupported("DetectionStrategy");
  }

  private CompletionStage<ResponseFields> create(RpcCall call) {
    RpcParameters parameters = call.parameters();
    CreateImageRequest request =
        new CreateImageRequest(
            parameters.required("RegionId"),
            snapshotIds(call),
            parameters.text("ImageName"),
            parameters.text("Description"),
            parameters.text("ResourceGroupId"),
            EcsActionContext.tags(parameters),
            traits(parameters),
            context.clientToken(parameters));

    return call.send(new CreateImage(request), id -> new ResponseFields().put("ImageId", id));
  }

  /**
   * Returns the snapshot ids that the request names: the system disk's first, then those of the
   * data disks, ordered by device name.
   */
  private List<String> snapshotIds(RpcCall call) {
    RpcParameters parameters = call.parameters();
    List<RpcParameters> mappings = parameters.objects("DiskDeviceMapping");
    if (mappings.isEmpty()) {
      return List.of(
          parameters
              .text("SnapshotId")
              .orElseThrow(
                  () -> RpcException.missing("SnapshotId or InstanceId or DiskDeviceMapping")));
    }
    List<String> snapshotIds = new ArrayList<>();
    List<String> dataSnapshotIds = new ArrayList<>();
    Map<String, String> dataByDevice = new TreeMap<>();
    List<String> devices =
        mappings.stream().flatMap(mapping -> mapping.text("Device").stream()).toList();
    for (RpcParameters mapping : mappings) {
      String device = mapping.text("Device").orElse("");
      if (!device.isEmpty()
          && (!DEVICE.matcher(device).matches() || Collections.frequency(devices, device) > 1)) {
        throw new RpcException(
            400, "InvalidDevice.Malformed", "The specified device is not valid.");
      }
      boolean defaultsToSystem =
          devices.contains(SYSTEM_DEVICE) ? device.equals(SYSTEM_DEVICE) : snapshotIds.isEmpty();
      String type =
          mapping
              .oneOf(
                  "DiskType",
                  new RpcException(
                      400, "InvalidDiskType.ValueNotSupported", "DiskType is system or data."),
                  "system",
                  "data")
              .orElse(defaultsToSystem ? "system" : "data");
      Optional<String> size = mapping.text("Size");
      if (size.isPresent() && !SIZE.matcher(size.get()).matches()) {
        throw invalidSize();
      }
      String snapshotId = mapping.required("SnapshotId");
      size.ifPresent(gibibytes -> requireSize(call, snapshotId, gibibytes));
      if (type.equals("system")) {
        snapshotIds.add(snapshotId);
      } else if (device.isEmpty()) {
        dataSnapshotIds.add(snapshotId);
      } else {
        dataByDevice.put(device, snapshotId);
      }
    }
    if (snapshotIds.size() != 1) {
      throw new RpcException(
          403, "InvalidSystemSnapshot.Missing", "An image has exactly one system disk.");
    }
    if (parameters.text("SnapshotId").filter(id -> !snapshotIds.contains(id)).isPresent()) {
      throw new RpcException(
          400,
          "InvalidParameter",
          "SnapshotId must be the system disk of DiskDeviceMapping, or be left out.");
    }
    // Insert each data disk that has a device name at its index (/dev/xvdb is first). Disks without
    // a device name take the remaining places.
    dataByDevice.forEach((device, id) ->
        dataSnapshotIds.add(Math.min(dataDiskIndex(device), dataSnapshotIds.size()), id));
    snapshotIds.addAll(dataSnapshotIds);
    return List.copyOf(snapshotIds);
  }

  private static int dataDiskIndex(String device) {
    return Math.max(0, device.charAt(device.length() - 1) - 'b');
  }

  // Refuses a requested disk size that differs from the snapshot's size. An unknown snapshot passes
  // here, because the engine refuses it later.
  private void requireSize(RpcCall call, String snapshotId, String gibibytes) {
    Optional<String> actualSize =
        context
            .read(state -> state.snapshot(snapshotId))
            .filter(snapshot -> snapshot.account().equals(call.account()))
            .map(snapshot -> ImageResponseMapper.gibibytes(snapshot.geometry().sizeBytes()))
            .map(String::valueOf);
    if (actualSize.isPresent() && !actualSize.get().equals(gibibytes)) {
      throw invalidSize();
    }
  }

  private static RpcException invalidSize() {
    return new RpcException(
        400, "InvalidSize.ValueNotSupported", "The specified Size is not that of the snapshot.");
  }

  private static Traits traits(RpcParameters parameters) {
    return ExtendedImageAttributesTraitsBuilder.builder()
        .family(parameters.text("ImageFamily"))
        .platform(parameters.text("Platform"))
        .osType(Traits.osTypeOf(parameters.text("Platform")))
        .architecture(
            parameters.oneOf(
                "Architecture",
                new RpcException(
                    400,
                    "InvalidArchitecture.Malformed",
                    "The specified Architecture is not valid."),
                Traits.ARCHITECTURES.toArray(String[]::new)))
        .bootMode(
            parameters
                .oneOf(
                    "BootMode",
                    new RpcException(
                        400, "InvalidBootMode.NotSupport", "The specified BootMode is not valid."),
                    "BIOS",
                    "UEFI",
                    "UEFI-Preferred")
                .or(() -> Traits.defaultBootMode(parameters.text("Architecture"))))
        .imdsSupport(
            parameters.oneOf(
                "Features.ImdsSupport",
                new RpcException(
                    400,
                    "InvalidParameter.FeaturesImdsSupport",
                    "The specified Features.ImdsSupport is not valid."),
                "v1",
                "v2"))
        .version(parameters.text("ImageVersion"))
        .secureBoot(
            parameters.oneOf(
                SECURE_BOOT, RpcException.invalid(SECURE_BOOT), "supported", "unsupported"))
        .build();
  }
}
