package io.sealift.delta;

import io.sealift.copy.FailureException;
import io.sealift.disk.Blocks;

/** What a receiver knows about the sender's segment. Used by one thread at a time. */
public interface Original {
  /** The blocks that hold data. */
  Blocks blocks();

  /** The fingerprints that the sender uses. */
  Pages pages();

  /** Whether these bytes are the sender's block. A tag proves it. */
  boolean matches(int block, byte[] plain, int length) throws FailureException;
}
