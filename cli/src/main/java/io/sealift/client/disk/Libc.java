package io.sealift.client.disk;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;

/**
 * System calls that Java does not offer. Only for 64-bit Linux, because constants and offsets
 * differ on other systems. The first call loads a native library, which is slow and can throw
 * {@link LinkageError}.
 */
final class Libc {
  /** {@code O_RDONLY | O_CLOEXEC}, from asm-generic/fcntl.h. */
  static final int CLOSE_ON_EXEC = 02000000;

  static {
    if (Native.LONG_SIZE != Long.BYTES) {
      throw new UnsatisfiedLinkError("offsets are not of 64 bits here");
    }
    Native.register(Libc.class, "c");
  }

  private Libc() {}

  static native int open(String path, int flags) throws LastErrorException;

  static native long lseek(int descriptor, long offset, int whence) throws LastErrorException;

  static native int fcntl(int descriptor, int command, byte[] argument) throws LastErrorException;

  static native int ioctl(int descriptor, long request, long[] argument) throws LastErrorException;

  static native int close(int descriptor) throws LastErrorException;

  static native int fallocate(int descriptor, int mode, long offset, long length)
      throws LastErrorException;

  static native long lgetxattr(String path, String name, byte[] value, long size)
      throws LastErrorException;

  static native int lsetxattr(String path, String name, byte[] value, long size, int flags)
      throws LastErrorException;

  static native int lremovexattr(String path, String name) throws LastErrorException;
}
