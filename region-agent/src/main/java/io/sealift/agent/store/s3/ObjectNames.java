package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreLayout;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.util.Optional;

/** The names of a store's objects. They equal the relative file paths in a directory store. */
final class ObjectNames {
  static final String SNAPSHOTS_PREFIX = StoreLayout.SNAPSHOTS_DIRECTORY + "/";

  private ObjectNames() {}

  static String folder(SnapshotId snapshot) {
    return SNAPSHOTS_PREFIX + snapshot + "/";
  }

  /**
   * Returns the name of the empty marker object that shows that a snapshot exists. S3 has no
   * directories, so writers check this marker before they add files.
   */
  static String preparedMarker(SnapshotId snapshot) {
    return folder(snapshot) + "prepared";
  }

  static String manifest(SnapshotId snapshot) {
    return folder(snapshot) + StoreLayout.MANIFEST_FILE;
  }

  static String segment(SnapshotId snapshot, SegmentFileName file) {
    return folder(snapshot) + StoreLayout.nameOf(file);
  }

  /**
   * Extracts the snapshot id from an object's name. Returns empty unless the object is a file of a
   * snapshot.
   */
  static Optional<SnapshotId> snapshotOf(String name) {
    String[] parts = name.split("/", -1);
    return parts.length == 3 && name.startsWith(SNAPSHOTS_PREFIX) && !parts[2].isEmpty()
        ? StoreLayout.parseSnapshotId(parts[1])
        : Optional.empty();
  }

  static String fileOf(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }
}
