package io.sealift.client.follow;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.client.report.UserMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The user's settings that move with a template name. They wait in the cache directory while no
 * template has the name.
 *
 * @param labels the tags, or the profiles on Incus
 * @param access the pool on Proxmox, and the visibility elsewhere
 */
record InheritedSettings(List<String> labels, Optional<String> access) {
  private static final String FILE = "inherited.json";

  /** Reads the waiting settings. Empty if the file is missing or damaged. */
  static Optional<InheritedSettings> read(Path directory) {
    return ClientStateFileCodec.file(directory.resolve(FILE), InheritedSettings.class)
        .readOrEmpty();
  }

  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE));
  }

  /** A failure is only a warning, because a withdrawal must also work on a full disk. */
  void save(Path directory, UserMessages messages) {
    try {
      ClientStateFileCodec.file(directory.resolve(FILE), InheritedSettings.class).update(this);
    } catch (IOException e) {
      messages.warn(
          "the next version will not inherit the template's tags and permissions: "
              + e.getMessage());
    }
  }
}
