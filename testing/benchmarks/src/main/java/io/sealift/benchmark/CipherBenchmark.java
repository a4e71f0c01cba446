package io.sealift.benchmark;

import io.sealift.benchmark.measure.ChildProcess;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** Measures AES-GCM as on a processor without AVX. Each engine runs in a new process. */
public final class CipherBenchmark {
  private static final String TITLE = "AES-GCM without AVX";
  private static final String AGENT = "-XX:+UseSerialGC -Xms96m -Xmn32m";
  private static final String VARIANT = " -Dorg.bouncycastle.native.cpu_variant=";
  private static final String WITHOUT_AVX = AGENT + " -XX:UseAVX=0" + VARIANT + "java";
  private static final String UNIT = "processor seconds per GiB";

  private static final int BLOCK_BYTES = 512 << 10;
  private static final int BLOCKS_PER_GIB = (1 << 30) / BLOCK_BYTES;

  /** GiB per measurement. The CPU time clock is too coarse for one GiB of the native code. */
  private static final int MEASURED_GIB = 2;

  /**
   * Processor seconds per GiB of a whole process, with its compilers.
   *
   * @param first the cost of decrypting the first GiB, before the JIT has warmed up
   */
  public record Costs(String label, double first, double open, double seal) {}

  private CipherBenchmark() {}

  static void measure(Consumer<ResultGroup> done) throws InterruptedException {
    if (AeadEngine.best() != AeadEngine.BOUNCY_CASTLE_NATIVE) {
      done.accept(ResultGroup.skipped(TITLE, "the native code does not run on this machine"));
      return;
    }
    try {
      Costs best = ChildProcess.run(Costs.class, CipherBenchmark.class, AGENT);
      Costs without = ChildProcess.run(Costs.class, CipherBenchmark.class, WITHOUT_AVX);
      // Newer processors have wider instructions, which make the native code several times as fast.
      Costs oldest = ChildProcess.run(Costs.class, CipherBenchmark.class, AGENT + VARIANT + "avx");
      compare(best, oldest, without).report(TITLE, done);
    } catch (IOException e) {
      done.accept(ResultGroup.failed(TITLE, e));
    }
  }

  private static ResultGroupBuilder compare(Costs best, Costs oldest, Costs without) {
    ResultGroupBuilder ratios = new ResultGroupBuilder(List.of());
    for (Costs each :
        best.label().equals(oldest.label())
            ? List.of(best, without)
            : List.of(best, oldest, without)) {
      ratios.add(each.label() + ", the first GiB", each.first(), UNIT);
      ratios.add(each.label() + ", open", each.open(), UNIT);
      ratios.add(each.label() + ", seal", each.seal(), UNIT);
    }
    String unit = "x the processor time";
    double max = Requirements.CIPHER_TO_NATIVE;
    ratios.add("open without AVX / native", without.open() / best.open(), unit, max);
    ratios.add("seal without AVX / native", without.seal() / best.seal(), unit, max);
    return ratios;
  }

  /**
   * Measures in the child process. Decryption comes first, so that encryption cannot warm up its
   * code.
   */
  public static void main(String[] arguments) throws IOException {
    AeadEngine engine = AeadEngine.best();
    byte[] plain = new byte[BLOCK_BYTES];
    byte[] sealed = new byte[BLOCK_BYTES];
    byte[] tag = new byte[AeadCipher.TAG_LENGTH];
    ByteBuffer nonce = ByteBuffer.allocate(AeadCipher.NONCE_LENGTH);
    try (AeadCipher cipher = engine.create(new byte[AeadCipher.KEY_LENGTH])) {
      Runnable seal =
          () -> {
            cipher.begin(nonce.putLong(0, nonce.getLong(0) + 1).array(), new byte[0]);
            cipher.seal(plain, 0, BLOCK_BYTES, sealed, 0);
            cipher.copyTag(tag, 0);
          };
      Runnable open =
          () -> {
            cipher.begin(nonce.array(), new byte[0]);
            if (!cipher.open(sealed, 0, BLOCK_BYTES, tag, plain, 0)) {
              throw new IllegalStateException("the cipher refuses its own message");
            }
          };
      seal.run();
      ChildProcess.finish(
          new Costs(
              engine.label(),
              perGib(open, 1),
              perGib(open, MEASURED_GIB),
              perGib(seal, MEASURED_GIB)));
    }
  }

  private static double perGib(Runnable block, int gib) {
    Stopwatch watch = Stopwatch.start();
    for (int i = 0; i < gib * BLOCKS_PER_GIB; i++) {
      block.run();
    }
    return watch.stop().cpuSeconds() / gib;
  }
}
