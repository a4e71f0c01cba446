package io.sealift.protocol.message;

/** When a new snapshot may link the files of its older version. */
public enum FileSharing {
  /** Without reading them: they were checked recently, and another region could repair them. */
  AT_ONCE,

  /** After their blocks have been read and have matched their hashes. */
  AFTER_CHECK
}
