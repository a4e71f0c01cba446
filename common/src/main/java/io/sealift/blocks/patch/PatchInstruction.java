package io.sealift.blocks.patch;

import java.util.List;

/**
 * One instruction of a patch: copy bytes from the older version, write zeros, or insert new bytes.
 *
 * @param length in bytes, at least 1
 * @param sourceOffset the offset of the bytes in the older version, or {@link #ZEROS}, or {@link
 *     #NEW}
 */
record PatchInstruction(int length, long sourceOffset) {
  static final long ZEROS = -1;

  /** The value of {@code from} for new bytes, which are in the patch window's zstd frame. */
  static final long NEW = -2;

  boolean isCopy() {
    return sourceOffset >= 0;
  }

  /**
   * Returns an instruction that produces only {@code bytes} bytes of this one's output, starting at
   * {@code offset}.
   */
  PatchInstruction slice(int offset, int bytes) {
    return new PatchInstruction(bytes, isCopy() ? sourceOffset + offset : sourceOffset);
  }

  /**
   * Appends this instruction to the list, merging it with the list's last instruction if the two
   * are contiguous.
   */
  void addTo(List<PatchInstruction> instructions) {
    int lastIndex = instructions.size() - 1;
    if (lastIndex >= 0
        && instructions
            .get(lastIndex)
            .slice(instructions.get(lastIndex).length, length)
            .equals(this)) {
      instructions.set(
          lastIndex,
          instructions.get(lastIndex).slice(0, instructions.get(lastIndex).length + length));
    } else if (length > 0) {
      instructions.add(this);
    }
  }
}
