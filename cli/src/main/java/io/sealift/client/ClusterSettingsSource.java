package io.sealift.client;

import java.nio.file.Path;

/**
 * The origin of a command's cluster settings. {@code toString} describes it for users, such as
 * {@code context berlin}.
 */
public sealed interface ClusterSettingsSource {
  /** A login that was saved under this name. */
  record Context(String name) implements ClusterSettingsSource {
    @Override
    public String toString() {
      return "context " + name;
    }
  }

  /** The settings come from the directory of a local trial cluster ({@code sealift up}). */
  record Directory(Path path) implements ClusterSettingsSource {
    @Override
    public String toString() {
      return "directory " + path;
    }
  }

  /** The settings come from the environment; {@code variable} supplied the cluster's address. */
  record Environment(String variable) implements ClusterSettingsSource {
    @Override
    public String toString() {
      return variable;
    }
  }
}
