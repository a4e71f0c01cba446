package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.CreateImage;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.rules.CreateImageValidator;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** {@code CreateImage}: creates an image from one snapshot, or from a snapshot for each disk. */
record CreateImageAction(EcsActionContext services) {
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
    RpcParameters given = call.parameters();
    CreateImageRequest request =
        new CreateImageRequest(
            given.required("RegionId"),
            snapshots(call),
            given.text("ImageName"),
            given.text("Description"),
            given.text("ResourceGroupId"),
            EcsActionContext.tags(given),
            traits(given),
            services.token(given));
    if (call.isDryRun()) {
      throw services.dryRun(
          state ->
              CreateImageValidator.create(
                  state, services.policy(), call.account(), request, call.now()));
    }
    return call.send(new CreateImage(request), id -> new ResponseFields().put("ImageId", id));
  }

  /**
   * Returns the snapshot ids that the request names: the system disk's first, then those of the
   * data disks, ordered by device name.
   */
  private List<String> snapshots(RpcCall call) {
    RpcParameters given = call.parameters();
    List<RpcParameters> mappings = given.objects("DiskDeviceMapping");
    if (mappings.isEmpty()) {
      return List.of(
          given
              .text("SnapshotId")
              .orElseThrow(
                  () -> RpcException.missing("SnapshotId or InstanceId or DiskDeviceMapping")));
    }
    List<String> system = new ArrayList<>();
    List<String> data = new ArrayList<>();
    Map<String, String> dataByDevice = new TreeMap<>();
    List<String> devices = mappings.stream().flatMap(each -> each.text("Device").stream()).toList();
    for (RpcParameters mapping : mappings) {
      String device = mapping.text("Device").orElse("");
      if (!device.isEmpty()
          && (!DEVICE.matcher(device).matches() || Collections.frequency(devices, device) > 1)) {
        throw new RpcException(
            400, "InvalidDevice.Malformed", "The specified device is not valid.");
      }
      boolean isFirst =
          devices.contains(SYSTEM_DEVICE) ? device.equals(SYSTEM_DEVICE) : system.isEmpty();
      String type =
          mapping
              .oneOf(
                  "DiskType",
                  new RpcException(
                      400, "InvalidDiskType.ValueNotSupported", "DiskType is system or data."),
                  "system",
                  "data")
              .orElse(isFirst ? "system" : "data");
      Optional<String> size = mapping.text("Size");
      if (size.isPresent() && !SIZE.matcher(size.get()).matches()) {
        throw noSize();
      }
      String snapshotId = mapping.required("SnapshotId");
      size.ifPresent(gibibytes -> requireSize(call, snapshotId, gibibytes));
      if (type.equals("system")) {
        system.add(snapshotId);
      } else if (device.isEmpty()) {
        data.add(snapshotId);
      } else {
        dataByDevice.put(device, snapshotId);
      }
    }
    if (system.size() != 1) {
      throw new RpcException(
          403, "InvalidSystemSnapshot.Missing", "An image has exactly one system disk.");
    }
    if (given.text("SnapshotId").filter(id -> !system.contains(id)).isPresent()) {
      throw new RpcException(
          400,
          "InvalidParameter",
          "SnapshotId must be the system disk of DiskDeviceMapping, or be left out.");
    }
    // Insert each data disk that has a device name at its index (/dev/xvdb is first). Disks without
    // a device name take the remaining places.
    dataByDevice.forEach((device, id) -> data.add(Math.min(dataIndex(device), data.size()), id));
    system.addAll(data);
    return system;
  }

  private static int dataIndex(String device) {
    return Math.max(0, device.charAt(device.length() - 1) - 'b');
  }

  // Refuses a requested disk size that differs from the snapshot's size. An unknown snapshot passes
  // here, because the engine refuses it later.
  private void requireSize(RpcCall call, String snapshotId, String gibibytes) {
    Optional<String> own =
        services
            .read(state -> state.snapshot(snapshotId))
            .filter(snapshot -> snapshot.account().equals(call.account()))
            .map(snapshot -> ImageResponseMapper.gibibytes(snapshot.geometry().sizeBytes()))
            .map(String::valueOf);
    if (own.isPresent() && !own.get().equals(gibibytes)) {
      throw noSize();
    }
  }

  private static RpcException noSize() {
    return new RpcException(
        400, "InvalidSize.ValueNotSupported", "The specified Size is not that of the snapshot.");
  }

  private static Traits traits(RpcParameters given) {
    return new Traits(
        given.text("ImageFamily"),
        given.text("Platform"),
        Traits.osTypeOf(given.text("Platform")),
        given.oneOf(
            "Architecture",
            new RpcException(
                400, "InvalidArchitecture.Malformed", "The specified Architecture is not valid."),
            Traits.ARCHITECTURES.toArray(String[]::new)),
        given
            .oneOf(
                "BootMode",
                new RpcException(
                    400, "InvalidBootMode.NotSupport", "The specified BootMode is not valid."),
                "BIOS",
                "UEFI",
                "UEFI-Preferred")
            .or(() -> Traits.defaultBootMode(given.text("Architecture"))),
        Optional.empty(),
        Optional.empty(),
        given.oneOf(
            "Features.ImdsSupport",
            new RpcException(
                400,
                "InvalidParameter.FeaturesImdsSupport",
                "The specified Features.ImdsSupport is not valid."),
            "v1",
            "v2"),
        given.text("ImageVersion"),
        given.oneOf(SECURE_BOOT, RpcException.invalid(SECURE_BOOT), "supported", "unsupported"),
        Optional.empty());
  }
}
