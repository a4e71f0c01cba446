package io.sealift.agent.grant;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.DataKeyCache;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.SourceSnapshot;

/**
 * Gets the data keys of source snapshots from any live agent of their region. The caller must close
 * each key. Safe for use by many threads.
 */
public record SourceDataKeyProvider(
    SourceAgentSelector agents,
    SourceControlPortClient client,
    DataKeyCache<SourceSnapshot> cache) {
  /**
   * Returns the key of a source snapshot, from the cache or by a new grant.
   *
   * @throws FailureException as {@link SourceControlPortClient#request} does, if no agent grants
   *     the key
   */
  public DataKey get(SourceSnapshot source, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    return cache.get(source, () -> request(source, ticket, trace, stop));
  }

  /**
   * Requests a source snapshot's data key from its region, bypassing the cache. Preflight uses this
   * to check that the key can be obtained.
   *
   * @throws FailureException as {@link SourceControlPortClient#request} does, if no agent grants
   *     the key
   */
  public DataKey grant(SourceSnapshot source, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    return cache.reload(source, () -> request(source, ticket, trace, stop));
  }

  private DataKey request(SourceSnapshot source, String ticket, TraceParent trace, StopSignal stop)
      throws FailureException {
    return agents.callAny(
        source.region(),
        stop,
        agent -> client.request(agent, ticket, source.sealId(), trace, stop));
  }
}
