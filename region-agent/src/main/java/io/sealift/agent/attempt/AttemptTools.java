package io.sealift.agent.attempt;

import io.sealift.agent.grant.GrantedKeys;
import io.sealift.agent.grant.SourceManifests;
import io.sealift.agent.importexport.ImportExportDirectory;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.SourceAgents;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.IdSource;
import io.sealift.copy.RegionId;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The objects that attempts work with, shared by all attempts of an agent.
 *
 * @param region the agent's region
 * @param ids creates seal ids and attempt ids
 * @param random creates salts
 * @param copySlots shared by all attempts that copy segments
 * @param exchange directory for image files to import and export, if the region has one
 */
public record AttemptTools(
    RegionId region,
    SegmentStore store,
    Kms kms,
    CommittedSnapshots snapshots,
    GrantedKeys grants,
    SourceManifests sourceManifests,
    SourceAgents agents,
    BlockClient blocks,
    LinkSpeeds links,
    PageIndexes pageIndexes,
    BlockBuffers buffers,
    CopySlots copySlots,
    AttemptMetrics metrics,
    IdSource ids,
    SecureRandom random,
    Optional<ImportExportDirectory> exchange) {
  /** Returns the same tools. Their uses of keys are recorded as part of this work. */
  public AttemptTools on(KeyWork work) {
    return new AttemptTools(
        region,
        store,
        kms.on(work),
        snapshots.on(work),
        grants,
        sourceManifests,
        agents,
        blocks,
        links,
        pageIndexes,
        buffers,
        copySlots,
        metrics,
        ids,
        random,
        exchange);
  }

  /** Draws the salt for one segment file or one message: 32 bytes. */
  public byte[] salt() {
    byte[] salt = new byte[32];
    random.nextBytes(salt);
    return salt;
  }

  public ImportExportDirectory requireExchange() throws FailureException {
    return exchange.orElseThrow(
        () ->
            new FailureException(FailureCode.FILE_REFUSED, "the agent has no exchange directory"));
  }
}
