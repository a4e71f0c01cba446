package io.sealift.agent.site;

import io.sealift.kafka.RecordHandler;

/** Keeps the site's view, so that the agent can serve its hosts without a coordinator. */
public final class HostService implements AutoCloseable {

  /**
   * Opens the saved state, without Kafka. Waits for an outage of Vault or the bucket to end.
   *
   * @return whether the agent now serves hosts
   */
  public boolean resume() throws InterruptedException {
    return false;
  }

  /** Must be called when the store and the key ring are accepted. Starts the reports. */
  public void joined() {}

  /** Handles the records of the region's view topic. */
  public RecordHandler listener() {
    return record -> {};
  }

  @Override
  public void close() {}
}
