package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.process.Terminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The images that were ever available, and their disks. Safe for use by many threads. */
final class KnownImages {
  private final Map<String, Path> disks = new ConcurrentHashMap<>();
  private final Set<String> available = ConcurrentHashMap.newKeySet();
  private final Set<String> deleted = ConcurrentHashMap.newKeySet();
  private final Set<String> putBack = ConcurrentHashMap.newKeySet();

  /** Notes the disk of all images that have this name, up to the first dash. */
  void holds(String name, Path disk) {
    disks.put(name, disk);
  }

  void wasAvailable(String image) {
    available.add(image);
  }

  void deleted(String image) {
    deleted.add(image);
  }

  /** Notes that the files of a snapshot are intact again. */
  void putBack(String snapshot) {
    putBack.add(snapshot);
  }

  /**
   * Notes the available images. Verifies a damaged image whose files were put back, as an operator
   * does, because it may have no healthy copy.
   *
   * @return whether an image was damaged
   */
  boolean look(Terminal terminal) {
    JsonNode images = terminal.get("/v1/images").path("images");
    List<JsonNode> damaged = new ArrayList<>();
    for (JsonNode image : images) {
      String status = image.path("status").asText();
      if (status.equals("AVAILABLE")) {
        wasAvailable(image.path("imageId").asText());
      } else if (status.equals("DAMAGED")) {
        damaged.add(image);
      }
    }
    damaged.stream()
        .filter(image -> putBack.contains(image.at("/disks/0/snapshotId").asText()))
        .forEach(image -> terminal.here("image", "verify", image.path("imageId").asText()));
    return !damaged.isEmpty();
  }

  /** Fails if one of the images is gone or differs, unless it was deleted on purpose. */
  void assertAllAreTheirDisks(Terminal terminal) {
    assertThat(look(terminal)).as("an image is damaged").isFalse();
    for (String id : available.stream().filter(image -> !deleted.contains(image)).toList()) {
      JsonNode image = terminal.get("/v1/images/" + id);
      assertThat(image.path("status").asText()).as("%s", image).isEqualTo("AVAILABLE");
      String name = image.path("name").asText();
      Path disk = disks.get(name.replaceFirst("-.*", ""));
      assertThat(disk).as("the disk of image %s, named %s", id, name).isNotNull();
      terminal.assertExportIsSame(id, image.path("region").asText(), Objects.requireNonNull(disk));
    }
  }
}
