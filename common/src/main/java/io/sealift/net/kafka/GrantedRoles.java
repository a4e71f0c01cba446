package io.sealift.net.kafka;

import io.sealift.model.RegionId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;

/**
 * The sites and producers that have rights on a Kafka whose ACLs Sealift does not manage. A tenant
 * usually may not read ACLs. Then a role counts while its topics exist, because {@code init kafka
 * --remove} deletes them after the ACLs.
 *
 * @param isFromAcls false if the roles were derived from the topics
 */
public record GrantedRoles(Set<KafkaRole> roles, boolean isFromAcls) {
  public static final GrantedRoles NONE = new GrantedRoles(Set.of(), true);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  public GrantedRoles {
    roles = Set.copyOf(roles);
  }

  /**
   * Asks Kafka about all producers, and about the agents of these regions.
   *
   * @throws IOException if Kafka does not answer
   */
  public static GrantedRoles read(KafkaSettings kafka, Collection<RegionId> regions)
      throws IOException, InterruptedException {
    Topics topics = kafka.topics();
    try (Admin admin = Admin.create(kafka.admin(TIMEOUT))) {
      ExistingAcls acls = new ExistingAcls(topics, visibleAcls(admin));
      // Without the coordinator's own ACLs, the rights are hidden or granted on the whole prefix.
      boolean isFromAcls = !acls.usersOf(KafkaRole.COORDINATOR).isEmpty();
      Set<KafkaRole> roles = new HashSet<>();
      if (isFromAcls) {
        roles.addAll(acls.producers().stream().map(KafkaUser::role).toList());
        regions.stream().filter(acls::grantsSite).map(KafkaRole.Agent::new).forEach(roles::add);
      } else {
        Set<String> names = AdminFutures.await(admin.listTopics().names());
        names.forEach(
            name -> KafkaRole.AccountProducer.reading(topics, name).ifPresent(roles::add));
        regions.stream()
            .filter(region -> names.contains(topics.views(region)))
            .map(KafkaRole.Agent::new)
            .forEach(roles::add);
      }
      return new GrantedRoles(roles, isFromAcls);
    } catch (SecurityDisabledException _) {
      // Brokers without an authorizer have no rights that a command could end.
      return NONE;
    } catch (KafkaException e) {
      throw new IOException("cannot read who has rights: " + AdminFutures.reasonOf(e), e);
    }
  }

  private static Set<AclBinding> visibleAcls(Admin admin) throws InterruptedException {
    try {
      return Set.copyOf(AdminFutures.await(admin.describeAcls(AclBindingFilter.ANY).values()));
    } catch (ClusterAuthorizationException _) {
      return Set.of();
    }
  }
}
