package io.sealift.blocks.patch;

import java.util.List;

/**
 * One instruction of a patch: copy bytes from the older version, write zeros, or insert new bytes.
 *
 * @param length in bytes, at least 1
 * @param from the offset of the bytes in the older version, or {@link #ZEROS}, or {@link #NEW}
 */
record PatchInstruction(int length, long from) {
  static final long ZEROS = -1;

  /** The value of {@code from} for new bytes, which are in the patch window's zstd frame. */
  static final long NEW = -2;

  boolean isCopy() {
    return from >= 0;
  }

  /**
   * Returns an instruction that produces only {@code bytes} bytes of this one's output, starting at
   * {@code offset}.
   */
  PatchInstruction slice(int offset, int bytes) {
    return new PatchInstruction(bytes, isCopy() ? from + offset : from);
  }

  /**
   * Appends this instruction to the list, merging it with the list's last instruction if the two
   * are contiguous.
   */
  void addTo(List<PatchInstruction> steps) {
    int last = steps.size() - 1;
    if (last >= 0 && steps.get(last).slice(steps.get(last).length, length).equals(this)) {
      steps.set(last, steps.get(last).slice(0, steps.get(last).length + length));
    } else if (length > 0) {
      steps.add(this);
    }
  }
}
