package io.sealift.system.simulation.network;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.patch.DiskSketchBuilder;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.ImportRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The content of a small disk. */
public final class ByteArrayFile implements FileDisk.SparseFile {
  private final byte[] bytes;

  public ByteArrayFile(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Describes the disk for an import, as the command line does. */
  public ImportRequest.Disk describe(SnapshotGeometry geometry) throws FailureException {
    var sketch = new DiskSketchBuilder();
    List<DiskHashes.Segment> segments = new ArrayList<>();
    for (int segment = 0; segment < geometry.segmentCount(); segment++) {
      segments.add(
          DiskHashes.Segment.of(new FileDisk(this, geometry).readHashes(segment, sketch::add)));
    }
    return new ImportRequest.Disk(
        bytes.length, new DiskHashes(geometry, segments).digest(), Optional.of(sketch.sketch()));
  }

  @Override
  public long sizeBytes() {
    return bytes.length;
  }

  @Override
  public void read(long position, byte[] into, int offset, int length) {
    System.arraycopy(bytes, (int) position, into, offset, length);
  }
}
