package io.sealift.api;

/** {@code PULL} lists, shows and reads images. {@code PUSH} also imports new versions. */
public enum KeyPermission {
  PULL,
  PUSH
}
