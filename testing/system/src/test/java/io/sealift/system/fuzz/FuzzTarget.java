package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.sealift.protocol.message.TextSanitizer;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * One decoder of bytes that a site or a host sends. It may accept an input, or refuse it with a
 * declared exception. It must not fail in another way, or need much memory.
 *
 * @param seeds inputs that the decoder accepts, always in the same order
 */
record FuzzTarget(
    String name, Callable<List<byte[]>> seeds, Decoder decoder, List<Class<?>> refusals) {
  /** Inputs have a few KiB, so only a length that the decoder has believed needs more. */
  private static final long MAX_ALLOCATED_BYTES = 16 << 20;

  /** Decodes an input, and checks the result. An empty {@link Optional} is a refusal. */
  @FunctionalInterface
  interface Decoder {
    Object decode(byte[] input) throws Exception;
  }

  static FuzzTarget of(
      String name, Callable<List<byte[]>> seeds, Decoder decoder, Class<?>... refusals) {
    return new FuzzTarget(name, seeds, decoder, List.of(refusals));
  }

  static List<FuzzTarget> all() {
    return Stream.of(
            MessageTargets.all(),
            HostTargets.all(),
            SourceTargets.all(),
            ChannelTargets.all(),
            PublisherTargets.all(),
            BackupTargets.all())
        .flatMap(List::stream)
        .toList();
  }

  /** Returns the targets whose names match a regular expression. There is at least one. */
  static List<FuzzTarget> matching(String names) {
    List<FuzzTarget> found = all().stream().filter(target -> target.name.matches(names)).toList();
    assertThat(found).as("targets among %s", all()).isNotEmpty();
    return found;
  }

  /** Returns whether the decoder accepts the input. */
  boolean accepts(byte[] input) {
    long before = allocatedBytes();
    boolean isAccepted = decode(input);
    if (allocatedBytes() - before > MAX_ALLOCATED_BYTES) {
      // The first run may have loaded classes.
      before = allocatedBytes();
      var _ = decode(input);
      if (allocatedBytes() - before > MAX_ALLOCATED_BYTES) {
        throw new AssertionError(describe("needs too much memory", input));
      }
    }
    return isAccepted;
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // Finding undeclared exceptions is the purpose.
  private boolean decode(byte[] input) {
    try {
      return !(decoder.decode(input.clone()) instanceof Optional<?> result && result.isEmpty());
    } catch (Exception | AssertionError e) {
      if (refusals.stream().noneMatch(type -> type.isInstance(e))) {
        throw new AssertionError(describe("fails with " + e, input), e);
      }
      if (!TextSanitizer.isPrintable(String.valueOf(e.getMessage()))) {
        throw new AssertionError(describe("refuses with more than a line of plain text", input), e);
      }
      return false;
    }
  }

  private String describe(String defect, byte[] input) {
    String text = Seeds.text(input);
    return "%s %s, for the input %s"
        .formatted(
            name, defect, TextSanitizer.isPrintable(text) ? text : HexFormat.of().formatHex(input));
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  @Override
  public String toString() {
    return name;
  }
}
