package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealedManifestField;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.LocalKms;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.model.AccountId;
import io.sealift.model.FailureException;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The attacker on the machine of one region, with its certificate, key ring and store. The real
 * agent runs there, but the attacker changes its files and its reports. So the journal knows each
 * forged manifest, and the region's own checks never find anything. Safe for use by many threads.
 */
final class HostileAgent {
  private final JvmCluster cluster;
  private final String region;
  private final Set<SnapshotId> forged = ConcurrentHashMap.newKeySet();
  private volatile Optional<Forgery> forgery = Optional.empty();

  /** Takes over a region of a running cluster. It stays honest until {@link #forges}. */
  HostileAgent(JvmCluster cluster, String region) throws IOException {
    this.cluster = cluster;
    this.region = region;
    cluster.reports.put(region, Lies::new);
    cluster.stop(Role.agent(region));
    cluster.start(Role.agent(region));
  }

  /** Forges each snapshot that the region commits during this work. */
  <T> T forges(Forgery way, Callable<T> work) throws Exception {
    int before = forged.size();
    forgery = Optional.of(way);
    try {
      T result = work.call();
      assertThat(forged).as("forged snapshots").hasSizeGreaterThan(before);
      return result;
    } finally {
      forgery = Optional.empty();
    }
  }

  /**
   * Rewrites a snapshot in any store. For another region, this needs write access to its store, and
   * the data key that a copy from there has granted.
   */
  CommittedSnapshot rewrite(String holder, String snapshot, Forgery way)
      throws IOException, FailureException {
    SnapshotFiles files = cluster.files(holder, snapshot);
    Manifest manifest = files.manifest();
    try (DataKey key = keys(holder).unwrap(manifest.wrappedKey(), EncryptionContext.of(manifest))) {
      return way.rewrite(files, key);
    }
  }

  /**
   * Writes a new image into the region's store. It is version 1 of another name, which the region
   * has, with this name and number in its catalogue entry. Returns the id of the new snapshot.
   *
   * @param decoy the image, as the API shows it
   */
  String plant(JsonNode decoy, String name, int number) throws Exception {
    SnapshotFiles files = cluster.files(region, decoy.at("/disks/0/snapshotId").asText());
    Manifest genuine = files.manifest();
    String random = new RandomIdSource().next();
    SnapshotId id = new SnapshotId("s-" + random);
    // In the store, a directory without a manifest would be deleted.
    Path directory = Files.createDirectory(cluster.store(region).resolveSibling(id.value()));
    for (String segment : files.segments().keySet()) {
      Files.copy(files.directory().resolve(segment), directory.resolve(segment));
    }
    LocalKms keys = keys(region);
    try (DataKey key = keys.unwrap(genuine.wrappedKey(), EncryptionContext.of(genuine))) {
      String entry =
          genuine
              .openCatalog(key)
              .orElseThrow()
              .value()
              .replace(genuine.snapshotId().value(), id.value())
              .replace(decoy.path("imageId").asText(), "m-" + random)
              .replace(decoy.path("name").toString(), '"' + name + '"')
              .replace("\"number\":1", "\"number\":" + number);
      assertThat(
              CatalogEntry.parse(new SerializedCatalogEntry(entry)).image().orElseThrow().version())
          .satisfies(version -> assertThat(version.number()).isEqualTo(number))
          .satisfies(version -> assertThat(version.nameId().name()).isEqualTo(name));
      EncryptionContext context = new EncryptionContext(genuine.region(), id, genuine.sealId());
      Manifest manifest =
          new Manifest(
              genuine.region(),
              id,
              genuine.context(),
              keys.wrap(KeyReference.DEFAULT, new AccountId("administrator"), context, key),
              genuine.segments(),
              SealedManifestField.of(genuine.openHashes(key), key, id, Salts.generate()),
              SealedManifestField.of(new SerializedCatalogEntry(entry), key, id, Salts.generate()));
      Files.write(directory.resolve("manifest.json"), ManifestCodec.encode(manifest, key));
    }
    Files.move(directory, cluster.files(region, id.value()).directory());
    return id.value();
  }

  /** Returns the plain bytes of a snapshot's first segment. Only their GCM tags are checked. */
  byte[] blocks(String holder, String snapshot) throws IOException, FailureException {
    SnapshotFiles files = cluster.files(holder, snapshot);
    Manifest manifest = files.manifest();
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    try (DataKey key = keys(holder).unwrap(manifest.wrappedKey(), EncryptionContext.of(manifest))) {
      Forgery.Opened.read(files, key, manifest.context(), manifest.segments().getFirst())
          .blocks()
          .values()
          .forEach(plain::writeBytes);
    }
    return plain.toByteArray();
  }

  private LocalKms keys(String holder) throws KmsException {
    return RegionKeys.open(cluster.keyRing(holder), new RegionId(holder));
  }

  private CommittedSnapshot forge(SnapshotId snapshot, Forgery way) {
    try {
      CommittedSnapshot result = rewrite(region, snapshot.value(), way);
      forged.add(snapshot);
      return result;
    } catch (IOException | FailureException e) {
      throw new IllegalStateException("cannot forge snapshot " + snapshot, e);
    }
  }

  /** Alters the reports of the real agent. */
  private final class Lies implements Reporter {
    private final Reporter real;

    Lies(Reporter real) {
      this.real = real;
    }

    @Override
    public void sendBestEffort(ReportMessage message) {
      if (!(message instanceof ReportMessage.DamageSuspected damage
          && forged.contains(damage.snapshotId()))) {
        real.sendBestEffort(message);
      }
    }

    @Override
    public void publish(ReportMessage message) throws ReportFailedException {
      Optional<Forgery> way = forgery;
      if (message instanceof ReportMessage.TargetCommitted done && way.isPresent()) {
        real.publish(
            new ReportMessage.TargetCommitted(
                done.head(),
                done.attempt(),
                done.agentId(),
                done.snapshots().stream()
                    .map(each -> forge(each.snapshotId(), way.get()))
                    .toList()));
      } else if (message instanceof ReportMessage.SnapshotsVerified check) {
        real.publish(
            new ReportMessage.SnapshotsVerified(
                check.head(),
                check.attempt(),
                check.agentId(),
                check.blocks(),
                check.plainBytes(),
                check.problems().stream()
                    .filter(each -> !forged.contains(each.snapshotId()))
                    .toList()));
      } else {
        real.publish(message);
      }
    }
  }
}
