package io.sealift.client.volume;

import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import java.io.IOException;
import java.util.List;

/**
 * What the headers of a file system say about its state. The methods throw {@link IOException} if
 * the disk cannot be read, and {@link ImageRefusedException} if it shrinks meanwhile. Both take the
 * name of the volume, such as "partition 2".
 */
interface FileSystemHeader {
  /** Returns each sign that the file system is damaged or not at rest. */
  List<Flaw> findFlaws(String name) throws IOException, ImageRefusedException;

  VolumeUsage usage(String name) throws IOException, ImageRefusedException;
}
