package io.sealift.client;

import java.nio.file.Path;

/** Where a command has found its cluster. {@code toString} says it, as {@code context berlin}. */
public sealed interface ClusterSource {
  /** A login that was saved under this name. */
  record Context(String name) implements ClusterSource {
    @Override
    public String toString() {
      return "context " + name;
    }
  }

  /** The directory of a trial. */
  record Directory(Path path) implements ClusterSource {
    @Override
    public String toString() {
      return "directory " + path;
    }
  }

  /** The environment, with the variable that has the address. */
  record Environment(String variable) implements ClusterSource {
    @Override
    public String toString() {
      return variable;
    }
  }
}
