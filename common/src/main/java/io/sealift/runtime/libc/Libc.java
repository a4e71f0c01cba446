package io.sealift.runtime.libc;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Calls functions of the C library on 64-bit Linux. A call throws {@link ErrnoException} if the
 * function returns -1, and {@link LinkageError} on another system. The first call is slow, because
 * Java generates code for it. Thread-safe.
 */
@SuppressWarnings("restricted") // The JDK has no other way to make these calls.
public final class Libc {
  public static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

  /** {@code O_RDONLY | O_CLOEXEC}, from asm-generic/fcntl.h. */
  public static final int CLOSE_ON_EXEC = 02000000;

  private static final int MAX_ARGUMENTS = 5;

  private Libc() {}

  /**
   * Calls a function that returns an {@code int}.
   *
   * @param arguments up to five: integers, paths, strings, or arrays of {@code byte}, {@code int}
   *     or {@code long}, which the function may change
   */
  public static int call(String function, Object... arguments) {
    return (int) invoke(function, false, arguments);
  }

  /** Calls a function that returns a {@code long}, an {@code off_t} or an {@code ssize_t}. */
  public static long callLong(String function, Object... arguments) {
    return invoke(function, true, arguments);
  }

  private static long invoke(String function, boolean returnsLong, Object[] arguments) {
    try (Arena arena = Arena.ofConfined()) {
      long[] words = new long[MAX_ARGUMENTS];
      Map<MemorySegment, MemorySegment> originals = new HashMap<>();
      for (int index = 0; index < arguments.length; index++) {
        if (arguments[index] instanceof Number number) {
          words[index] = number.longValue();
        } else {
          MemorySegment original = segmentOf(arguments[index]);
          MemorySegment copy = arena.allocate(original.byteSize(), Long.BYTES).copyFrom(original);
          originals.put(copy, original);
          words[index] = copy.address();
        }
      }
      // On Linux, errno is the only captured value.
      MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
      long register = Downcall.invoke(function, state, words);
      // The upper half of the register is undefined after a function that returns an int.
      long result = returnsLong ? register : (int) register;
      if (result == -1) {
        int errno = state.get(JAVA_INT, 0);
        words[0] = errno;
        MemorySegment text = MemorySegment.ofAddress(Downcall.invoke("strerror", state, words));
        throw new ErrnoException(errno, text.reinterpret(Integer.MAX_VALUE).getString(0));
      }
      originals.forEach((copy, original) -> original.copyFrom(copy));
      return result;
    }
  }

  private static MemorySegment segmentOf(Object argument) {
    return switch (argument) {
      case byte[] bytes -> MemorySegment.ofArray(bytes);
      case int[] integers -> MemorySegment.ofArray(integers);
      case long[] longs -> MemorySegment.ofArray(longs);
      // Java encodes file names by the locale.
      case String _, Path _ ->
          MemorySegment.ofArray(
              (argument + "\0").getBytes(Charset.forName(System.getProperty("sun.jnu.encoding"))));
      default -> throw new IllegalArgumentException("C cannot take a " + argument.getClass());
    };
  }

  /**
   * One handle serves all functions, because each signature would cost time at its first use.
   * 64-bit Linux passes integers and pointers in the same registers, and a function ignores those
   * that it does not declare. The handle is variadic, as {@code open}, {@code fcntl}, {@code ioctl}
   * and {@code syscall} are.
   */
  private static final class Downcall {
    private static final MethodHandle HANDLE = link();

    private static MethodHandle link() {
      if (!IS_LINUX || ADDRESS.byteSize() != Long.BYTES) {
        throw new UnsatisfiedLinkError("this needs 64-bit Linux");
      }
      return Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.firstVariadicArg(1),
              Linker.Option.captureCallState("errno"));
    }

    @SuppressWarnings("checkstyle:IllegalCatch") // A method handle declares Throwable.
    static long invoke(String function, MemorySegment state, long[] words) {
      try {
        MemorySegment address = Linker.nativeLinker().defaultLookup().findOrThrow(function);
        return (long)
            HANDLE.invokeExact(address, state, words[0], words[1], words[2], words[3], words[4]);
      } catch (Throwable e) {
        throw new LinkageError("cannot call " + function, e);
      }
    }
  }
}
