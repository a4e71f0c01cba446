package io.sealift.benchmark.product;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.benchmark.peer.Programs;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.TargetJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Boots Debian at a far site, right after its copy was requested. The site runs the target's agent
 * and the server. They share one link to the source, the coordinator and Kafka.
 *
 * @param cluster has no agent in its target region afterwards
 */
public record BootDuringCopyBenchmark(BenchCluster cluster, Path work) {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final long OWN = ProcessHandle.current().pid();
  private static final List<String> FAR = List.of("ip", "netns", "exec", "sealift-far-" + OWN);

  /**
   * 100 Mbit/s and 50 ms in each direction. The link holds these 50 ms and a queue of 100 ms. It
   * drops bursts, so CUBIC would reach only half of its speed.
   */
  private static final String LINK = "bbr -d 50 -b 12500000 -c 1875000";

  /**
   * One boot from a local file, and one at the far site.
   *
   * @param farSeconds from the request for the copy until the guest is up
   * @param sentBytes from the source's agent to the server
   * @param linkBytes all that has reached the site meanwhile, with the copy
   */
  public record Result(
      double localSeconds,
      double farSeconds,
      double sentBytes,
      double requests,
      double linkBytes,
      double copyPercent) {}

  /** Why this case cannot run on this machine. Empty if it can. */
  public static Optional<String> missing() {
    if (!System.getProperty("user.name").equals("root")) {
      return Optional.of("only root can create networks");
    }
    return Programs.missing("qemu-system-x86_64", "qemu-system-x86")
        .or(() -> Programs.missing("wirefilter", "vde2"))
        .or(() -> Programs.missing("socat", "socat"))
        .or(() -> Programs.missing("ip", "iproute2"))
        .or(DebianVersion::missing);
  }

  /**
   * Measures with a disk that has at least this much data.
   *
   * @param guest the small Debian disk; built if it does not exist
   */
  public Result measure(Path guest, long dataBytes) throws IOException, InterruptedException {
    Path disk = work.resolve("padded.raw");
    Programs.script(
        BootDuringCopyBenchmark.class,
        "create-guest.sh",
        work,
        List.of(
            UserCommands.testScript("guest/build-guest"),
            guest.toString(),
            disk.toString(),
            Long.toString(dataBytes)),
        TIMEOUT);
    String source =
        cluster.importImage(
            BenchCluster.SOURCE, "bench-guest", new TestImage("Debian", disk, Files.size(disk)));
    boot(disk.toString()); // Warms up the caches.
    Stopwatch watch = Stopwatch.start();
    boot(disk.toString());
    double local = watch.stop().seconds();
    Files.delete(disk);

    cluster.stopAgent(BenchCluster.TARGET);
    List<String> agentCommand = new ArrayList<>(FAR);
    agentCommand.addAll(cluster.agentCommand(BenchCluster.TARGET));
    try (Programs.RunningPipeline link = link("create " + LINK)) {
      link.awaitText("ready", TIMEOUT);
      // All ports of the cluster, which runs in this process.
      try (Programs.RunningPipeline ports =
          link(
              "share $(ss -Hltnp | awk '/pid=%d,/ { sub(/.*:/, \"\", $4); print $4 }')"
                  .formatted(OWN))) {
        ports.awaitText("ready", TIMEOUT);
        try (Programs.RunningPipeline agent = Programs.start(work, agentCommand);
            ImageServer server =
                ImageServer.start(cluster, work, FAR, "--region=" + BenchCluster.TARGET)) {
          agent.awaitText("ready ", TIMEOUT);
          server.awaitReady();
          return copyAndBoot(source, server, local);
        }
      }
    }
  }

  private Result copyAndBoot(String source, ImageServer server, double localSeconds)
      throws IOException, InterruptedException {
    AgentCounters before = cluster.sourceCounters();
    double received = received(server);
    Stopwatch watch = Stopwatch.start();
    String job =
        cluster
            .runCommand("image", "copy", source, "--to", BenchCluster.TARGET.value())
            .path("jobId")
            .asText();
    boot(
        server.nbd(
            cluster
                .client()
                .call(JobApi.GET_JOB.of(job))
                .targets()
                .get(0)
                .imageId()
                .orElseThrow()
                .value()));
    double seconds = watch.stop().seconds();
    TargetJson copy = cluster.client().call(JobApi.GET_JOB.of(job)).targets().get(0);
    if (copy.failure().isPresent() || copy.bytesDone() == 0) {
      throw new IOException("the copy did not run beside the boot: " + copy);
    }
    AgentCounters after = cluster.sourceCounters();
    return new Result(
        localSeconds,
        seconds,
        after.downloadedBytes() - before.downloadedBytes(),
        after.readRequests() - before.readRequests(),
        received(server) - received,
        copy.progress());
  }

  private static double received(ImageServer server) throws IOException {
    String devices =
        Files.readString(Path.of("/proc/%d/net/dev".formatted(server.process().handle().pid())));
    return Double.parseDouble(devices.replaceFirst("(?s).*eth0:\\s*(\\d+).*", "$1"));
  }

  /**
   * Boots the disk in QEMU, and waits until the guest is up. The guest writes to a temporary
   * overlay.
   */
  private void boot(String disk) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "qemu-system-x86_64 -accel tcg -m 512 -nodefaults -display none -serial stdio -serial null"
                    .split(" ", -1)));
    command.addAll(List.of("-drive", "if=virtio,format=raw,snapshot=on,file=" + disk));
    try (Programs.RunningPipeline qemu = Programs.start(work, command)) {
      qemu.awaitText("SEALIFT-GUEST-UP", TIMEOUT);
    }
  }

  private Programs.RunningPipeline link(String arguments) throws IOException {
    return Programs.start(
        work,
        List.of(
            "bash",
            "-c",
            "exec \"$0\" %d %s".formatted(OWN, arguments),
            UserCommands.testScript("network/long-link")));
  }
}
