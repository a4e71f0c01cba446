package io.sealift.client.input;

import io.sealift.disk.nbd.NbdAddress;
import java.nio.file.Path;

/** The place from which an import reads one or more disks. */
public sealed interface DiskInput {
  /** A file or a block device, or {@link PipedDisk#ARGUMENT}. */
  record FromFile(Path path) implements DiskInput {}

  /** The export of an NBD server. */
  record FromNbd(NbdAddress address) implements DiskInput {}
}
