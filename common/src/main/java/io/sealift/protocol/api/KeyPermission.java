package io.sealift.protocol.api;

/**
 * The work that an access key with a scope may do. {@code PULL} lists, shows and reads images.
 * {@code PUSH} also imports new versions. {@code SEED} only fills an existing version in a region,
 * and reads no image.
 */
public enum KeyPermission {
  PULL,
  PUSH,
  SEED
}
