package io.sealift.cli;

import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.decision.MemoryEngine;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Disk files, and a coordinator and an agent to import them into. */
public abstract class WithTransfers extends WithCoordinator {
  public static final int BLOCK = MemoryEngine.BLOCK_BYTES;

  @TempDir public Path directory;
  public FakeAgent agent;

  @Override
  protected List<String> regions() {
    return List.of("a");
  }

  /** Not "auto": a busy machine would look like a slow link, and change the bytes that cross. */
  @Override
  protected TransferMode transfer() {
    return TransferMode.PLAIN;
  }

  @BeforeEach
  void start() {
    agent = new FakeAgent(coordinator);
  }

  @AfterEach
  void stop() {

    agent.close();
  }

  /** Ends the command as Ctrl-C does, while the agent has this request. */
  public void interruptAt(int request) {
    Thread command = Thread.currentThread();
    agent.fault =
        n -> {
          if (n >= request) {
            command.interrupt();
            return 503;
          }
          return 0;
        };
  }

  /** The files that commands keep beside this one. */
  public List<Path> leftOf(Path file) throws IOException {
    String name = file.getFileName() + ".";
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(left -> left.getFileName().toString().startsWith(name)).toList();
    }
  }

  public static void change(Path file, int block) throws IOException {
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.seek((long) block * BLOCK + 77);
      disk.write(disk.read() + 1);
    }
  }

  public CliRun importing(Path file, String... more) {
    String[] fixed = {
      "image", "import", "--json", "--region", "a", "--name", "golden", file.toString()
    };
    return CliRun.of(environment(), concat(fixed, more));
  }

  public CliRun exporting(String image, Path output, String... more) {
    String[] fixed = {
      "image", "export", "--json", image, "--region", "a", "--output", output.toString()
    };
    return CliRun.of(environment(), concat(fixed, more));
  }

  public static String[] concat(String[] first, String[] second) {
    String[] all = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, all, first.length, second.length);
    return all;
  }

  /** A file with random data in the named blocks and holes elsewhere. */
  public Path disk(String name, long sizeBytes, int... dataBlocks) throws IOException {
    Path file = directory.resolve(name);
    SplittableRandom random = new SplittableRandom(name.hashCode());
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.setLength(sizeBytes);
      for (int block : dataBlocks) {
        byte[] bytes = new byte[(int) Math.min(BLOCK, sizeBytes - (long) block * BLOCK)];
        random.nextBytes(bytes);
        disk.seek((long) block * BLOCK);
        disk.write(bytes);
      }
    }
    return file;
  }

  /** Prepares a command under these words of {@code env}, which may end in another program. */
  public ProcessBuilder process(String environment, String... arguments) {
    List<String> line = new ArrayList<>(List.of("env", "--default-signal=INT,HUP"));
    line.addAll(List.of(environment.split(" ")));
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-XX:+UseSerialGC", "-cp"));
    line.addAll(List.of(System.getProperty("java.class.path"), CliRun.class.getName()));
    line.addAll(List.of(arguments));
    ProcessBuilder command = new ProcessBuilder(line);
    command.environment().putAll(environment());
    return command;
  }

  /**
   * Runs a shell line in the directory, and returns its output. Skips the test if a program is
   * missing.
   */
  public String shell(String line) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-c", line)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    requireSoftware(process.waitFor() != 127, said);
    assertThat(process.exitValue()).as(said).isZero();
    return said;
  }

  /** Exports an image, which must succeed. Returns the number of received bytes. */
  public int exported(String image, Path output, String... more) {
    CliRun run = exporting(image, output, more);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.json().path("receivedBytes").asInt();
  }

  /** Returns the states of all imports, the newest first. */
  public List<String> imports() {
    return json("job list")
        .path("jobs")
        .valueStream()
        .map(job -> job.path("state").asText())
        .toList();
  }

  public void cancelImport() {
    json("job cancel " + json("job list").findValue("jobId").asText());
  }

  /** Returns a disk of an image as the agent has it. */
  public byte[] stored(String image, int disk) {
    return agent.disk(
        json("image show " + image).path("disks").path(disk).path("snapshotId").asText());
  }
}
