package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreLayout;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.util.Optional;

/** The names of a store's objects. They are the paths of its files in a directory. */
final class ObjectNames {
  static final String SNAPSHOTS = StoreLayout.SNAPSHOTS + "/";

  private ObjectNames() {}

  static String folder(SnapshotId snapshot) {
    return SNAPSHOTS + snapshot + "/";
  }

  /** An empty object. It does the job of a directory: without it, a snapshot takes no files. */
  static String prepared(SnapshotId snapshot) {
    return folder(snapshot) + "prepared";
  }

  static String manifest(SnapshotId snapshot) {
    return folder(snapshot) + StoreLayout.MANIFEST;
  }

  static String segment(SnapshotId snapshot, SegmentFileName file) {
    return folder(snapshot) + StoreLayout.nameOf(file);
  }

  /** Empty unless the object is a file of a snapshot. */
  static Optional<SnapshotId> snapshotOf(String name) {
    String[] parts = name.split("/", -1);
    return parts.length == 3 && name.startsWith(SNAPSHOTS) && !parts[2].isEmpty()
        ? StoreLayout.snapshot(parts[1])
        : Optional.empty();
  }

  static String fileOf(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }
}
