package io.sealift.protocol.api;

/**
 * The work that an access key with a scope may do. {@code PULL} lists and reads images. {@code
 * PUSH} lists and reads images, and imports new versions. {@code SEED} fills an existing version
 * from a file, and reads no image. {@code COPY} submits, follows and cancels copies, and reads no
 * image.
 */
public enum KeyPermission {
  PULL,
  PUSH,
  SEED,
  COPY
}
