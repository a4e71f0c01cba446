package io.sealift.benchmark.report;

import io.sealift.agent.envelope.CipherSelfTest;
import io.sealift.benchmark.peer.BaselineCopyTool;
import io.sealift.benchmark.peer.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The machine that was measured, and the versions of the programs.
 *
 * @param congestionControl on loopback, half of the speed depends on it, and it affects other
 *     programs more than Sealift
 */
public record Machine(
    String processor,
    boolean hasShaInstructions,
    int cores,
    String memory,
    String kernel,
    String congestionControl,
    String java,
    String cipher,
    Map<String, String> versions) {
  public static Machine here() {
    Map<String, String> versions = new LinkedHashMap<>();
    for (BaselineCopyTool peer : BaselineCopyTool.values()) {
      if (peer.missing().isEmpty()) {
        versions.put(peer.label(), peer.version());
      }
    }
    for (String program : List.of("rsync", "restic")) {
      if (Programs.has(program)) {
        versions.put(
            program, Programs.version(program, program.equals("rsync") ? "--version" : "version"));
      }
    }
    return new Machine(
        field("/proc/cpuinfo", "model name"),
        // The names on x86 and on ARM.
        hasFlag("flags", "sha_ni") || hasFlag("Features", "sha2"),
        Runtime.getRuntime().availableProcessors(),
        field("/proc/meminfo", "MemTotal"),
        System.getProperty("os.name") + " " + System.getProperty("os.version"),
        field("/proc/sys/net/ipv4/tcp_congestion_control", ""),
        Runtime.version().toString(),
        CipherSelfTest.run().engineName(),
        versions);
  }

  public String line() {
    return "%s %s SHA instructions, %s cores, %s, %s with %s, Java %s, %s"
        .formatted(
            processor,
            hasShaInstructions ? "with" : "without",
            cores,
            memory,
            kernel,
            congestionControl,
            java,
            cipher);
  }

  private static boolean hasFlag(String line, String flag) {
    return List.of(field("/proc/cpuinfo", line).split(" ", -1)).contains(flag);
  }

  /** Returns the first line that starts with the name, without its label. */
  private static String field(String file, String name) {
    try (Stream<String> lines = Files.lines(Path.of(file))) {
      return lines
          .filter(line -> line.startsWith(name))
          .findFirst()
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .orElse("unknown");
    } catch (IOException e) {
      return "unknown";
    }
  }
}
