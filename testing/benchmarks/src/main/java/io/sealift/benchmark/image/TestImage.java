package io.sealift.benchmark.image;

import java.nio.file.Path;

/**
 * An image file to copy.
 *
 * @param kind the content in words
 */
public record TestImage(String kind, Path file, long sizeBytes) {}
