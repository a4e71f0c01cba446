package io.sealift.cli.command.vm;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ApiClient;
import io.sealift.client.HostName;
import io.sealift.client.RestFailure;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds and removes the holds of this machine's disks. A copy of a disk needs its own hold. */
record DiskHolds(ApiClient client) {
  private static final int NOT_FOUND = 404;

  /** Returns the answer of the API. A repetition adds no second hold. */
  JsonNode add(VmDiskFile disk) throws IOException, InterruptedException {
    return client.postRepeatable(
        "/v1/images/%s/holds".formatted(disk.content().imageId()),
        StrictJson.mapper()
            .createObjectNode()
            .put("diskId", disk.content().diskId().toString())
            .put("host", host())
            .put("path", disk.place().toString()));
  }

  /**
   * Returns the holds of the disk, of its copies, and of earlier disks in its place. Empty if the
   * access key finds no image.
   */
  Optional<List<JsonNode>> of(VmDiskFile disk) throws IOException, InterruptedException {
    String place = placeOf(disk);
    try {
      return Optional.of(
          client
              .get("/v1/images/" + disk.content().imageId(), Map.of())
              .path("holds")
              .valueStream()
              .filter(hold -> hasId(disk, hold) || placeOf(hold).equals(place))
              .toList());
    } catch (RestFailure e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static boolean isOf(VmDiskFile disk, JsonNode hold) throws IOException {
    return hasId(disk, hold) && placeOf(hold).equals(placeOf(disk));
  }

  private static boolean hasId(VmDiskFile disk, JsonNode hold) {
    return hold.path("diskId").asText().equals(disk.content().diskId().toString());
  }

  static String placeOf(JsonNode hold) {
    return hold.path("host").asText() + ":" + hold.path("path").asText();
  }

  private static String placeOf(VmDiskFile disk) throws IOException {
    return host() + ":" + disk.place();
  }

  void remove(String imageId, String holdId) throws IOException, InterruptedException {
    client.delete("/v1/images/%s/holds/%s".formatted(imageId, holdId), Map.of());
  }

  private static String host() throws IOException {
    return HostName.read().orElse("localhost");
  }
}
