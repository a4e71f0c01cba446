package io.sealift.benchmark.scale;

import io.sealift.coordinator.backup.BackupClockReadings;
import io.sealift.coordinator.backup.BackupRotation;
import io.sealift.coordinator.backup.BackupTriggers;
import io.sealift.coordinator.backup.CompactingBackupWriter;
import io.sealift.coordinator.backup.JournalBackupWriter;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.EngineGeneration;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage.HeldBackup;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;

/**
 * The real choice of a backup's recipients, with sites that receive it at once. Confined to one
 * thread.
 */
final class SimulatedBackups {

  /**
   * A real head office's backup after 30 joins has 64 kB: settings, certificates and access keys.
   */
  private static final int BASE_BYTES_PER_SITE = 64_000 / 30;

  private final PublicRecoveryKey key = RecoveryKey.generate().publicHalf();
  private final BackupRotation rotation = new BackupRotation();
  private final Map<RegionId, HeldBackup> held = new HashMap<>();
  private final Map<String, Long> bytesBySiteAndMonth = new HashMap<>();
  private final List<RegionId> sites;
  private long bytes;

  SimulatedBackups(List<RegionId> sites) {
    this.sites = sites;
  }

  /** Writes a backup of these records, and returns its size. The next deliveries have this size. */
  long measure(Map<String, Entity> journal) throws IOException {
    Headers headers =
        new ProducerRecord<>(Topics.DEFAULT.journal(), "")
            .headers()
            .add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(new EngineGeneration(1)));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    new HeadOfficeBackupParts(Map.of())
        .writeTo(
            file,
            output -> {
              var writer = new CompactingBackupWriter(new JournalBackupWriter(output));
              for (Entity entity : journal.values()) {
                writer.write(entity.key(), JournalCodec.encode(entity), headers);
              }
              writer.end();
            });
    bytes = file.size() + (long) BASE_BYTES_PER_SITE * sites.size();
    return bytes;
  }

  void deliver(ClusterState state, Instant now) throws IOException {
    String hash =
        BackupTriggers.stateHash(
            BackupTriggers.triggerEntities(state), Map.of(), List.of(), key, new byte[0]);
    var label = new SealedBackup.Label(Optional.empty(), "begun-1", hash, now);
    List<BackupRotation.RemoteSite> branches =
        sites.stream()
            .map(site ->
                new BackupRotation.RemoteSite(
                    site, Optional.ofNullable(held.get(site)), false, true))
            .toList();
    YearMonth month = YearMonth.from(now.atZone(ZoneOffset.UTC));
    for (RegionId site :
        rotation.recipients(label, bytes, branches, new BackupClockReadings(now, now, now))) {
      held.put(site, new HeldBackup(hash, now));
      bytesBySiteAndMonth.merge(site + " " + month, bytes, Long::sum);
    }
  }

  long mostBytesOfASiteAndMonth() {
    return Collections.max(bytesBySiteAndMonth.values());
  }
}
