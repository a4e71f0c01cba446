package io.sealift.benchmark.product;

import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.peer.Programs;
import io.sealift.cli.command.JobWatcher;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.JobApi.JobWait;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures the copy of a version as a replication rule makes it: with the transfer {@code compact}.
 * A real rule would replace each deleted copy at once, so it cannot be measured in rounds.
 *
 * @param maxBytesPerSecond the limit for the bytes on the network
 */
public record ReplicationCopyCases(SourceImage source, Optional<Long> maxBytesPerSecond) {
  private static final Optional<TransferMode> TRANSFER = Optional.of(TransferMode.COMPACT);
  private static final Duration AGENT_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration OUTAGES_TIMEOUT = Duration.ofMinutes(20);
  private static final long POLL_MILLIS = 500;

  /** A copy that only its link limits. */
  public ReplicationCopyCases(SourceImage source) {
    this(source, Optional.empty());
  }

  public ReplicationCopyCases(SourceImage source, long maxBytesPerSecond) {
    this(source, Optional.of(maxBytesPerSecond));
  }

  /** The copy to the first site: the source has no patch yet, in any round. */
  public Case firstSite(String name) {
    return new Case(name, this::toFirstSite);
  }

  /** The copy to a further site. It must follow {@link #firstSite}, whose patch it uses. */
  public Case furtherSite(String name) {
    return new Case(name, this::toFurtherSite);
  }

  /**
   * Copies to several sites, with the processor time of the source's agent alone. The sites are one
   * region, whose copy is deleted before the next one starts. Each run starts the agent as a new
   * process without a patch, so the cluster's own agent must be stopped.
   *
   * @param work takes the agent's output
   */
  public Case sourceAgent(String name, int sites, Path work) {
    return new Case(name, () -> bySourceAgent(sites, work))
        .warmUps(0)
        .moving(sites * source.dataBytes());
  }

  private Sample bySourceAgent(int sites, Path work) throws IOException, InterruptedException {
    source.cluster().deletePatches(BenchCluster.SOURCE);
    List<String> command = source.cluster().agentCommand(BenchCluster.SOURCE);
    try (Programs.RunningPipeline agent = Programs.start(work, command)) {
      agent.awaitText("ready ", AGENT_TIMEOUT);
      double before = agent.cpuSeconds();
      double seconds = 0;
      long sent = 0;
      for (int site = 0; site < sites; site++) {
        Sample copy = toFurtherSite();
        seconds += copy.seconds();
        sent += copy.sentBytes();
      }
      Sample all = new Sample(seconds, agent.cpuSeconds() - before, sent);
      // Stop gracefully: after a kill, the next agent would wait for this registration to expire.
      agent.stop(AGENT_TIMEOUT);
      return all;
    }
  }

  /**
   * Copies the image while the link has outages, and returns the bytes that the link has carried.
   * The copy or its job stays.
   *
   * @param mostBytes after this many, the result is returned although the copy has not ended
   */
  public long throughOutages(SlowLink link, OutageSchedule outages, long mostBytes)
      throws IOException, InterruptedException {
    long before = link.forwardedBytes();
    long deadline = System.nanoTime() + OUTAGES_TIMEOUT.toNanos();
    link.interrupt(outages);
    ApiRoute<JobWait, JobJson> job = source.startCopy(maxBytesPerSecond, TRANSFER);
    while (link.forwardedBytes() - before < mostBytes) {
      if (JobWatcher.hasEnded(source.cluster().client().call(job))) {
        source.await(job);
        break;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("timed out waiting for the job");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return link.forwardedBytes() - before;
  }

  private Sample toFirstSite() throws IOException, InterruptedException {
    source.cluster().deletePatches(BenchCluster.SOURCE);
    return toFurtherSite();
  }

  private Sample toFurtherSite() throws IOException, InterruptedException {
    // Another site would not have the patch that this region has received before.
    source.cluster().deletePatches(BenchCluster.TARGET);
    return new CopyJobCases(source).run(maxBytesPerSecond, TRANSFER);
  }
}
