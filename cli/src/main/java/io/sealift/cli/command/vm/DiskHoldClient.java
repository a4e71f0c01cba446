package io.sealift.cli.command.vm;

import io.sealift.client.ApiClient;
import io.sealift.client.HostName;
import io.sealift.client.RestFailure;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.protocol.api.ImageHoldApi.HoldAdded;
import io.sealift.protocol.api.ImageHoldApi.NewHold;
import io.sealift.protocol.api.ImageJson.ImageHold;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Adds and removes holds, which keep an image from being deleted while a linked disk on this
 * machine needs it. A hold names one file by host and path, so it does not cover a copy of that
 * file.
 */
record DiskHoldClient(ApiClient client) {
  /** Adds the disk's hold on its image. Idempotent. */
  HoldAdded add(VmDiskFile disk) throws IOException, InterruptedException {
    return client.call(
        ImageHoldApi.ADD_HOLD.of(disk.content().imageId()),
        new NewHold(
            disk.content().diskId().toString(),
            host(),
            disk.realPath().toString(),
            disk.content().wrapped().map(key -> key.wrappedKey().keyId())));
  }

  /**
   * Returns the holds on the disk's image that match the disk by id or by location (host and path).
   * A matching hold may also belong to a copy of the file, or to an earlier file at that path.
   * Empty if the image is not found.
   */
  Optional<List<ImageHold>> findHolds(VmDiskFile disk) throws IOException, InterruptedException {
    String location = locationOf(disk);
    try {
      return Optional.of(
          client
              .call(ImageApi.GET_IMAGE.of(disk.content().imageId()))
              .holds()
              .orElse(List.of())
              .stream()
              .filter(hold -> hasId(disk, hold) || locationOf(hold).equals(location))
              .toList());
    } catch (RestFailure e) {
      if (e.isNotFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static boolean isHoldOf(VmDiskFile disk, ImageHold hold) throws IOException {
    return hasId(disk, hold) && locationOf(hold).equals(locationOf(disk));
  }

  private static boolean hasId(VmDiskFile disk, ImageHold hold) {
    return hold.diskId().equals(disk.content().diskId().toString());
  }

  static String locationOf(ImageHold hold) {
    return hold.host() + ":" + hold.path();
  }

  private static String locationOf(VmDiskFile disk) throws IOException {
    return host() + ":" + disk.realPath();
  }

  void remove(String imageId, String holdId) throws IOException, InterruptedException {
    client.call(ImageHoldApi.REMOVE_HOLD.of(imageId, holdId));
  }

  private static String host() throws IOException {
    return HostName.read().orElse("localhost");
  }
}
