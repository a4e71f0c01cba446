package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The entry for Jazzer. The first byte of an input chooses the target. The second byte is 0 if the
 * rest is for the decoder. Otherwise it chooses a seed, and each further pair of bytes puts an odd
 * value into one of its fields.
 */
public final class FuzzedDecoder {
  static final String TARGET = "sealift.fuzz.target";

  private static final List<FuzzTarget> TARGETS =
      FuzzTarget.matching(System.getProperty(TARGET, ".*"));
  private static final List<List<byte[]>> SEEDS = new ArrayList<>();

  private FuzzedDecoder() {}

  /** Writes the corpus. Signed seeds are valid only in the process that has created their keys. */
  public static void fuzzerInitialize(String[] corpus) throws Exception {
    for (FuzzTarget target : TARGETS) {
      byte number = (byte) SEEDS.size();
      List<byte[]> seeds = target.seeds().call();
      SEEDS.add(seeds);
      for (int i = 0; i < seeds.size(); i++) {
        byte[] seed = seeds.get(i);
        assertThat(target.accepts(seed)).isTrue();
        Path file = Path.of(corpus[0], target + "-" + i);
        Files.write(file, ByteBuffer.allocate(2 + seed.length).put(0, number).put(2, seed).array());
        Files.write(Path.of(file + "-odd"), new byte[] {number, (byte) (i + 1), 3, 2});
      }
    }
  }

  /** Called by Jazzer. */
  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length >= 2) {
      int target = Byte.toUnsignedInt(input[0]) % TARGETS.size();
      byte[] rest = Arrays.copyOfRange(input, 2, input.length);
      List<byte[]> seeds = SEEDS.get(target);
      int seed = Byte.toUnsignedInt(input[1]) - 1;
      var _ =
          TARGETS
              .get(target)
              .accepts(seed < 0 ? rest : edited(seeds.get(seed % seeds.size()), rest));
    }
  }

  private static byte[] edited(byte[] seed, byte[] edits) {
    byte[] json = seed;
    // More than three odd values are almost always refused.
    for (int at = 0; at + 1 < Math.min(edits.length, 6); at += 2) {
      List<OddValues.Place> places = OddValues.places(json);
      if (!places.isEmpty()) {
        json =
            OddValues.put(
                json,
                places.get(Byte.toUnsignedInt(edits[at]) % places.size()),
                OddValues.ALL.get(Byte.toUnsignedInt(edits[at + 1]) % OddValues.ALL.size()));
      }
    }
    return json;
  }
}
