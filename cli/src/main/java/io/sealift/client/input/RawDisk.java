package io.sealift.client.input;

import java.nio.file.Path;

/**
 * The location of a raw disk's content: the first {@code sizeBytes} bytes of a file or block
 * device. Later bytes, such as a VHD footer, are not part of the disk.
 */
public record RawDisk(Path file, long sizeBytes) {}
