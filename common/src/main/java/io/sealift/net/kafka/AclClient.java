package io.sealift.net.kafka;

import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.SecurityDisabledException;

/**
 * Reads, creates and deletes ACLs, and waits until the brokers enforce each change. All methods
 * throw Kafka's {@code ClusterAuthorizationException} if the user may not manage ACLs.
 */
record AclClient(Admin admin, Topics topics) {
  private static final String CHANGE = "the access rules were changed";

  /**
   * Returns all ACLs of the Kafka cluster.
   *
   * @throws IOException if the brokers have no authorizer
   */
  ExistingAcls read() throws IOException, InterruptedException {
    try {
      return new ExistingAcls(
          topics,
          Set.copyOf(AdminFutures.await(admin.describeAcls(AclBindingFilter.ANY).values())));
    } catch (SecurityDisabledException e) {
      throw new IOException(
          "cannot prepare Kafka: its brokers have no authorizer; set authorizer.class.name", e);
    }
  }

  /** Creates those of the ACLs that are missing, and returns their descriptions. */
  List<String> createMissing(Set<AclBinding> required, ExistingAcls existing)
      throws IOException, InterruptedException {
    List<AclBinding> missing =
        required.stream().filter(acl -> !existing.all().contains(acl)).toList();
    if (!missing.isEmpty()) {
      AdminFutures.await(admin.createAcls(missing).all());
      AdminFutures.awaitBrokers(CHANGE, () -> read().all().containsAll(missing));
    }
    return describe(missing);
  }

  /**
   * Deletes the ACLs, and returns their descriptions. Also removes the write quota that Sealift has
   * given to a user that has no ACL left.
   */
  List<String> delete(List<AclBinding> acls) throws IOException, InterruptedException {
    if (acls.isEmpty()) {
      return List.of();
    }
    AdminFutures.await(admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList()).all());
    AdminFutures.awaitBrokers(CHANGE, () -> Collections.disjoint(read().all(), acls));
    ExistingAcls remaining = read();
    WriteQuotas.remove(
        admin,
        acls.stream()
            .map(KafkaAcls::userOf)
            .distinct()
            .filter(user -> !remaining.hasAnyRight(user))
            .toList());
    return describe(acls);
  }

  static List<String> describe(Collection<AclBinding> acls) {
    return acls.stream()
        .map(acl -> acl.entry().principal() + " may " + KafkaAcls.describeRight(acl))
        .sorted()
        .toList();
  }
}
