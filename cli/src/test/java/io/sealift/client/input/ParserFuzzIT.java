package io.sealift.client.input;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.Jazzer;
import io.sealift.blocks.patch.ReuseGranularity;
import io.sealift.client.nbd.ScriptedPeer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs all parsers of foreign files and patches under Jazzer, with the heap of the command line. An
 * input that fails stays in {@code target}.
 */
class ParserFuzzIT {
  @TempDir Path directory;
  private int seeds;

  @Test
  void noInputGivesAStackTraceOrFillsTheMemory() throws Exception {
    fuzz(15);
  }

  @Test
  @Tag("measurement")
  void aLongSearchFindsNoSuchInput() throws Exception {
    fuzz(Integer.getInteger("sealift.fuzz.seconds", 600));
  }

  private void fuzz(int seconds) throws Exception {
    requirePrograms("qemu-img", "sfdisk", "mformat", "mkntfs");
    seedDisks();
    seedLayouts();
    seedArchives();
    seedPatches();
    seed(FuzzedParser.NBD_REQUESTS, ScriptedPeer.requests());
    seed(FuzzedParser.NBD_REPLIES, new ScriptedPeer(ScriptedPeer.requests()).runServer());

    String log =
        run(
            // A direct child would inherit this JVM's peak memory, which the fuzzer counts as its
            // own.
            "sh",
            "-c",
            "\"$@\"; exit",
            "sh",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx384m",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            Jazzer.class.getName(),
            "--target_class=" + FuzzedParser.class.getName(),
            "--instrumentation_includes=io.sealift.**:org.apache.commons.compress.**:org.tukaani.**",
            "-max_total_time=" + seconds,
            "-timeout=120",
            "-seed=" + Integer.getInteger("sealift.fuzz.seed", 1),
            "-artifact_prefix=" + Path.of("target").toAbsolutePath() + "/",
            "corpus");

    assertThat(log).containsPattern("DONE +cov: [0-9]{4}");
    log.lines().filter(line -> line.contains("DONE")).forEach(System.out::println);
  }

  private void seedDisks() throws Exception {
    ByteBuffer disk =
        ByteBuffer.allocate(1 << 20)
            .put(450, (byte) 0xee)
            .put(458, (byte) 1)
            .putShort(510, (short) 0x55aa)
            .put(512, "EFI PART".getBytes(UTF_8));
    Files.write(directory.resolve("disk"), disk.array());
    for (String format :
        List.of(
            "raw",
            "qcow2",
            "qcow2 -c",
            "qcow2 -o extended_l2=on",
            "vmdk",
            "vmdk -o subformat=streamOptimized",
            "vpc",
            "vpc -o subformat=fixed",
            "vhdx -o block_size=1M",
            "vdi")) {
      run("sh", "-c", "rm -f image; qemu-img convert -f raw -O %s disk image".formatted(format));
      seed(FuzzedParser.DISK, Files.readAllBytes(directory.resolve("image")));
    }
  }

  /** Real file systems and tables, and headers for those that cannot be so small. */
  private void seedLayouts() throws Exception {
    String lvm =
        "extent_size = 8 pe_start = 64 logical_volumes {\\n"
            + "root {\\n"
            + "id = \"VISIBLE\" segment_count = 1 extent_count = 9\\n"
            + "type = \"striped\"\\n"
            + "stripe_count = 1\\n"
            + "stripes = [\\n"
            + "\"pv0\", 1";
    for (String script :
        List.of(
            "printf '64,,E\\n"
                + "128,64\\n"
                + "256,64' | sfdisk -q image; put 0"
                + " '\\372\\270\\0\\20\\216\\320\\274\\0\\260\\270'",
            "printf 'label: gpt\\n,,U' | sfdisk -q image",
            "mformat -i image -T 4096 ::; mmd -i image EFI EFI/long-name; echo MZ | mcopy -i image"
                + " - ::EFI/long-name/a.efi",
            "mke2fs -qF image",
            "mkntfs -qQF image",
            "put 0 'XFSB\\0\\0\\2'; put 55 '\\10'; put 99 '\\10'; put 124 '\\20'; put 4096"
                + " '\\376\\355\\272\\276'",
            "put 512 LABELONE; put 532 ' '; put 617 '\\20'; put 625 '\\20'; put 4137 '\\2'; put"
                + " 4145 '\\2'; put 4608 '"
                + lvm
                + "'")) {
      run(
          "sh",
          "-ec",
          "PATH=$PATH:/sbin; put() { printf \"$2\" | dd of=image bs=1 seek=$1 conv=notrunc; }; rm"
              + " image; truncate -s 2M image; "
              + script);
      seed(FuzzedParser.DISK, Files.readAllBytes(directory.resolve("image")));
    }
  }

  private void seedPatches() throws Exception {
    for (ReuseGranularity reuse : ReuseGranularity.values()) {
      Map<FuzzedParser, byte[]> inputs = FuzzedPatch.seeds(reuse);
      // A seed that is refused would leave the later checks unfuzzed.
      assertThat(FuzzedPatch.apply(inputs.getOrDefault(FuzzedParser.UNIT, new byte[1])))
          .isNotEmpty();
      for (Map.Entry<FuzzedParser, byte[]> input : new EnumMap<>(inputs).entrySet()) {
        seed(input.getKey(), input.getValue());
      }
    }
  }

  private void seedArchives() throws IOException {
    Map<String, byte[]> files = TestArchives.machine();
    byte[] manifest = TestArchives.manifest(files);
    seed(FuzzedParser.OVA, TestArchives.tar(files));
    files.put("long".repeat(30) + ".mf", manifest);
    seed(FuzzedParser.OVA, TestArchives.tar(files));
    seed(FuzzedParser.OVF, TestArchives.OVF.getBytes(UTF_8));
    seed(FuzzedParser.MANIFEST, manifest);
    seed(FuzzedParser.CHECKSUMS, manifest);
    for (Compression compression : Compression.values()) {
      seed(FuzzedParser.COMPRESSION, TestArchives.packed(compression, manifest));
    }
  }

  private void seed(FuzzedParser parser, byte[] file) throws IOException {
    Files.write(
        Files.createDirectories(directory.resolve("corpus")).resolve("seed-" + seeds++),
        parser.input(file));
  }

  private String run(String... command) throws Exception {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String log = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(log.replaceAll("(?m)^(INFO|#).*\n", "")).isZero();
    return log;
  }
}
