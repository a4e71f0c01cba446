package io.sealift.coordinator.simulation;

import io.sealift.model.AttemptId;
import io.sealift.model.DataKeyId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DiscoveredSnapshot;
import io.sealift.protocol.message.SegmentFileName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A region's store: the plain text, the data key and the attempt of each file. */
final class SimulatedStore {
  /** What a segment file holds; {@code salt} is the attempt that sealed it first. */
  record Content(
      DataKeyId dataKey, String plain, AttemptId salt, boolean complete, long writtenAt) {
    String digest() {
      return digestOf(dataKey + plain + salt);
    }

    Content withPlain(String other) {
      return new Content(dataKey, other, salt, complete, writtenAt);
    }

    Content finished(long at) {
      return new Content(dataKey, plain, salt, true, at);
    }
  }

  /** A snapshot's directory. */
  static final class Directory {
    final Map<SegmentFileName, Content> files = new LinkedHashMap<>();
    Optional<Manifest> manifest = Optional.empty();

    /** What a rebuild reads in the manifest. */
    Optional<DiscoveredSnapshot> found = Optional.empty();
  }

  /** A manifest names the files that count. */
  record Manifest(DataKeyId dataKey, List<SegmentFileName> segments) {
    String digest() {
      return digestOf(toString());
    }

    Optional<SegmentFileName> segment(int number) {
      return segments.stream().filter(name -> name.segment() == number).findFirst();
    }
  }

  private static String digestOf(String content) {
    return Long.toHexString((1L << 32) + content.hashCode()).repeat(8).substring(0, 64);
  }

  final TreeMap<SnapshotId, Directory> directories = new TreeMap<>();
  private final Map<String, String> sealedUnder = new HashMap<>();
  boolean full;

  void prepare(SnapshotId snapshot) {
    directories.computeIfAbsent(snapshot, id -> new Directory());
  }

  Directory directory(SnapshotId snapshot) throws SimulatedFailure {
    return Optional.ofNullable(directories.get(snapshot))
        .orElseThrow(() -> new SimulatedFailure(FailureCode.STORE_FAILED));
  }

  void write(SnapshotId snapshot, SegmentFileName name, Content content) throws SimulatedFailure {
    if (full) {
      throw new SimulatedFailure(FailureCode.NO_SPACE);
    }
    directory(snapshot).files.put(name, content);
    String nonces = content.dataKey() + "/" + content.salt() + "/" + name.segment();
    String before = sealedUnder.putIfAbsent(nonces, content.plain());
    if (before != null && !before.equals(content.plain())) {
      throw new AssertionError("R21: nonces of " + nonces + " used for two plain texts");
    }
  }

  Manifest commit(SnapshotId snapshot, Supplier<Manifest> manifest) throws SimulatedFailure {
    Directory directory = directory(snapshot);
    if (directory.manifest.isEmpty()) {
      directory.manifest = Optional.of(manifest.get());
    }
    return directory.manifest.get();
  }

  void sweep(long writtenBefore) {
    for (Directory directory : directories.values()) {
      directory.manifest.ifPresent(
          manifest ->
              directory
                  .files
                  .entrySet()
                  .removeIf(
                      file ->
                          file.getValue().writtenAt() < writtenBefore
                              && !manifest.segments().contains(file.getKey())));
    }
  }

  List<SnapshotId> uncommitted() {
    return directories.entrySet().stream()
        .filter(entry -> entry.getValue().manifest.isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }
}
