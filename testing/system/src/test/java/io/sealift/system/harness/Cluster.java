package io.sealift.system.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/**
 * A cluster that a test controls. Its drivers, from cheap to expensive, are {@link JvmCluster},
 * {@link ProcessCluster}, {@link MachineCluster} and {@link ComposeCluster}. An operation that
 * fails or times out throws an unchecked exception, which fails the test.
 */
public interface Cluster extends AutoCloseable {
  /**
   * Starts roles with the data that they had before, and waits until they are ready.
   *
   * @throws IOException if a role in the test's JVM refuses to start
   */
  void start(Role... roles) throws IOException;

  /** Shuts roles down gracefully, and waits for their end. */
  void stop(Role... roles);

  /** Ends roles with SIGKILL. {@link JvmCluster} does not support this. */
  void kill(Role... roles);

  /** Runs {@code sealift ARGUMENTS --json} as the administrator, and returns the result. */
  JsonNode run(String... arguments);

  @Override
  void close() throws IOException;
}
