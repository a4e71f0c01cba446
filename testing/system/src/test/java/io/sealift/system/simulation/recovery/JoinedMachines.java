package io.sealift.system.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.app.run.KeyRingRestorer;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.SiteApi;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.authority.CertificateAuthority;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.office.MemoryAcls;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends the requests of {@code region add} and {@code join}, and keeps each machine's login. The
 * broker refuses a joined machine unless an ACL names its certificate.
 */
final class JoinedMachines {
  private static final String PUBLIC_KEY =
      Base64.getEncoder()
          .encodeToString(
              CertificateAuthority.selfSigned("site", Simulation.START, Duration.ZERO)
                  .certificate()
                  .getPublicKey()
                  .getEncoded());

  private record Credentials(String principal, AccessKey login) {}

  private final SimulatedCluster cluster;
  private final AdministratorCalls office;
  private final IdSource secrets;
  private final Map<RegionId, Credentials> joined = new TreeMap<>();

  JoinedMachines(SimulatedCluster cluster, IdSource secrets) {
    this.cluster = cluster;
    this.office = new AdministratorCalls(cluster);
    this.secrets = secrets;
    cluster
        .broker()
        .observe(record -> {
          if (record.topic().equals(MemoryAcls.TOPIC)) {
            updateKafkaAccess();
          }
        });
  }

  Optional<AccessKey> login(RegionId region) {
    return Optional.ofNullable(joined.get(region)).map(Credentials::login);
  }

  /** Joins the site's machine, and restarts its agents. */
  AccessKey join(SimulatedSite site, Optional<RecoveryKeySafe.KeyRingBackup> ring)
      throws IOException, InterruptedException {
    RegionId region = site.region();
    RecoveryKey lineKey = RecoveryKey.generate();
    Optional<String> file =
        ring.isPresent() ? Optional.of(seal(ring.get(), lineKey)) : Optional.empty();
    String principal =
        office.call(RegionApi.ADD_REGION, new RegionApi.NewRegion(region)).principal();
    String token =
        office
            .call(
                SiteApi.CREATE_JOIN_TOKEN.of(region),
                new SiteApi.NewJoinToken(Optional.empty(), file, Optional.empty()))
            .token();
    SiteApi.JoinStatusJson status =
        office.call(
            SiteApi.GET_JOIN_STATUS, new SiteApi.Joining(token, PUBLIC_KEY, Optional.empty()));
    String secret = secrets.next() + secrets.next();
    SiteApi.JoinedJson answer =
        office.call(
            SiteApi.JOIN,
            new SiteApi.Joining(
                token,
                PUBLIC_KEY,
                status
                    .imagesOf()
                    .map(account -> new SiteApi.JoiningLogin(secret, Optional.empty()))));
    assertThat(answer.accessKeyId())
        .as("the login of the machine that has joined %s", region)
        .isPresent();
    pinRecoveryKey(site);
    site.kill();
    if (ring.isPresent()) {
      takeOver(site, answer.keyRing().orElseThrow(), lineKey);
    }
    var login = new AccessKey(answer.accessKeyId().orElseThrow(), secret);
    joined.put(region, new Credentials(principal, login));
    updateKafkaAccess();
    site.start();
    return login;
  }

  private static String seal(RecoveryKeySafe.KeyRingBackup ring, RecoveryKey lineKey)
      throws IOException {
    return Base64.getEncoder()
        .encodeToString(
            SealedBackup.seal(
                ring.label(),
                lineKey.publicHalf(),
                lineKey.headOfficeSigner(),
                StrictJson.bytes(ring.contents())));
  }

  private static void takeOver(SimulatedSite site, String file, RecoveryKey lineKey) {
    try {
      byte[] content =
          SealedBackup.decode("the key ring", file)
              .content(lineKey, lineKey.publicHalf().headOffice());
      BackupContents ring = ForwardCompatibleJson.read(content, BackupContents.class);
      if (site.hasVault()) {
        // KeyRingRestorer would connect to a real Vault.
        site.setKeyServiceDown(false);
        KeyRingBackupCopy copy = KeyRingBackupCopy.of(ring.files(), site.keyRingLocator());
        assertThat(copy.restoreTo(site.keyRingLocator(), Simulation.START).problems()).isEmpty();
        copy.retireVersions(site.keyRingLocator());
      } else {
        keyRingRestorer(site).importRing(ring, change -> {});
      }
    } catch (IOException | CommandFailure e) {
      throw new AssertionError("join cannot restore the key ring of " + site.region(), e);
    }
  }

  static KeyRingRestorer keyRingRestorer(SimulatedSite site) {
    return new KeyRingRestorer(
        site.region(), site.settings().keys(), site.storeDirectory(), Optional.empty());
  }

  /** Works as {@code join --force} without a token. */
  void pinRecoveryKey(SimulatedSite site) throws IOException, InterruptedException {
    Optional<RecoveryKeys> offered = office.call(SiteApi.GET_AUTHORITY).recoveryKeys();
    if (offered.isPresent()) {
      Directories.createMissingPrivate(site.keyDirectory());
      PinnedRecoveryKey.besideRing(site.keyDirectory()).pin(offered.get().current());
    }
  }

  /** Whether the journal has gone back to a time before this region's last join. */
  boolean isForgotten(RegionId region) {
    return login(region)
        .filter(key -> cluster.office().state().accessKeys().ownerOf(key.id()).isEmpty())
        .isPresent();
  }

  void updateKafkaAccess() {
    List<String> admitted = MemoryAcls.admitted(cluster.broker());
    joined.forEach((region, machine) ->
        cluster
            .broker()
            .setRefused(cluster.site(region).machine(), !admitted.contains(machine.principal())));
  }
}
