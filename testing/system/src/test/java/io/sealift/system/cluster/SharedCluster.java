package io.sealift.system.cluster;

import io.sealift.security.signature.AccessKey;
import io.sealift.system.harness.JvmCluster;
import java.net.URI;
import java.nio.file.Path;

/**
 * One test class's access to the cluster of {@link OnSharedCluster}. Like a real site, the cluster
 * has TLS, access rules in Kafka, and the default rules for copies. The class has its own account,
 * which is an administrator. It cannot stop a role.
 */
public final class SharedCluster {
  private final JvmCluster cluster;
  private final SecuredKafka kafka;
  private final String account;
  private final ClusterClient client;

  SharedCluster(JvmCluster cluster, SecuredKafka kafka, String account) {
    this.cluster = cluster;
    this.kafka = kafka;
    this.account = account;
    this.client = cluster.client().as(cluster.client().createAccount(account, "ADMINISTRATOR"));
  }

  public ClusterClient client() {
    return client;
  }

  public URI endpoint() {
    return cluster.endpoint();
  }

  /** The access key of this class's account. */
  public AccessKey administratorKey() {
    return client.settings().accessKey();
  }

  public String account() {
    return account;
  }

  SecuredKafka kafka() {
    return kafka;
  }

  URI management(String region) {
    return cluster.management(region, 1);
  }

  Path directory() {
    return cluster.directory();
  }

  AuditRecords audit(String role) {
    return AuditRecords.of(cluster.audit(role));
  }

  SnapshotFiles files(String region, String snapshotId) {
    return cluster.files(region, snapshotId);
  }

  TopicRecords records(String topic) {
    return cluster.records(topic);
  }
}
