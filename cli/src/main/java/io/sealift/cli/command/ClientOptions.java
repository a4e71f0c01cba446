package io.sealift.cli.command;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.ClusterFinder;
import io.sealift.client.report.CommandFailure;
import io.sealift.security.signature.AccessKey;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that works with a cluster. */
public final class ClientOptions implements CommandHintFormatter.TrialOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Use the cluster that 'sealift up' runs in this directory.")
  private @Nullable Path directory;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "Use a cluster that 'sealift login' or 'sealift up' saved.")
  private @Nullable String context;

  private Optional<Path> trial = Optional.empty();

  /**
   * Finds the cluster that the command works with. Prints a note while it waits for the cluster to
   * start.
   */
  ClusterFinder.Cluster findCluster(Map<String, String> environment, Consumer<String> messages)
      throws CommandFailure, InterruptedException {
    ClusterFinder.Cluster cluster =
        new ClusterFinder(environment, messages)
            .find(Optional.ofNullable(directory), Optional.ofNullable(context));
    trial = cluster.trial();
    return cluster;
  }

  @Override
  public Optional<Path> trial() {
    return trial;
  }

  /**
   * Finds the access key alone, for commands that call no coordinator.
   *
   * @throws CommandFailure with {@code USAGE} if no key is set, or {@code NOT_FOUND} for an unknown
   *     context
   */
  public AccessKey accessKey(Map<String, String> environment)
      throws CommandFailure, InterruptedException {
    return new ClusterFinder(environment)
        .findAccessKey(Optional.ofNullable(directory), Optional.ofNullable(context));
  }
}
