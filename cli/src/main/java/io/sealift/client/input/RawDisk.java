package io.sealift.client.input;

import java.nio.file.Path;

/** A disk in the first {@code sizeBytes} bytes of a file or block device. */
public record RawDisk(Path file, long sizeBytes) {}
