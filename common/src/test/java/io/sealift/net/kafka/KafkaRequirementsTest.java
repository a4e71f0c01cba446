package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sealift.model.RegionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaRequirementsTest {
  private static final RegionId NORTH = new RegionId("north");
  private static final RegionId SOUTH = new RegionId("south");
  private static final List<RegionId> REGIONS = List.of(NORTH, SOUTH);
  private static final Topics STAGING = new Topics("staging.");

  private static KafkaRequirements tenant(Topics topics, String... users) {
    return new KafkaRequirements(
        topics, REGIONS, Stream.of(users).map(KafkaUser::parse).toList(), (short) 3, false);
  }

  private static KafkaRequirements complete(Topics topics, String... users) {
    return tenant(topics, users).withDefaultUsers(REGIONS, role -> List.of());
  }

  @Test
  void aTenantNeedsRightsOnlyOnItsOwnNames() {
    assertThat(complete(STAGING, "producer:shop=app").acls())
        .allMatch(acl -> STAGING.owns(acl.pattern().name()));
  }

  @Test
  void aTenantHasNoDefaultProducerOrMonitor() {
    assertThat(complete(Topics.DEFAULT).users())
        .extracting(KafkaUser::name)
        .containsExactly("coordinator", "agent-north", "agent-south");
  }

  @Test
  void anotherPrefixGetsOtherDefaultUsers() {
    assertThat(complete(STAGING, "agent-south=User:CN=south,O=acme").users())
        .extracting(KafkaUser::name)
        .containsExactlyInAnyOrder("staging.coordinator", "staging.agent-north", "CN=south,O=acme");
  }

  @Test
  void aRoleKeepsTheUserThatItHas() {
    var existing =
        new ExistingAcls(STAGING, complete(STAGING, "coordinator=sa-1", "agent-north=sa-2").acls());

    assertThat(tenant(STAGING).withDefaultUsers(REGIONS, existing::usersOf).users())
        .extracting(KafkaUser::name)
        .containsExactly("sa-1", "sa-2", "staging.agent-south");
  }

  @Test
  void aUserWithSeveralRolesGetsAWarningAndNoQuota() {
    KafkaRequirements shared = complete(STAGING, "coordinator=one", "agent-north=one");

    assertThat(shared.warnings())
        .singleElement()
        .asString()
        .contains("User:one", "agent-north, coordinator");
    assertThat(shared.writeQuotas()).containsOnlyKeys("staging.agent-south");
  }

  @Test
  void removingARegionDeletesOnlyItsAclsInThisInstallation() {
    Set<AclBinding> all = new HashSet<>(complete(STAGING, "agent-south=site").acls());
    all.addAll(complete(Topics.DEFAULT, "agent-south=site").acls());

    assertThat(
            AclClient.describe(
                new ExistingAcls(STAGING, all).ofRegions(List.of(SOUTH), user -> true)))
        .contains("User:site may READ TOPIC staging.directives")
        .allMatch(acl -> acl.matches(".* staging\\..*\\.south|User:site .* staging\\.directives"));
  }

  @Test
  void aUserOfTwoRegionsKeepsTheDirectivesWhenOneIsRemoved() {
    var existing =
        new ExistingAcls(
            STAGING, complete(STAGING, "agent-north=sites", "agent-south=sites").acls());

    assertThat(existing.ofRegions(List.of(SOUTH), user -> true))
        .isNotEmpty()
        .allMatch(acl -> acl.pattern().name().endsWith(".south"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"coordinator", "admin=x", "coordinator=", "coordinator=*", "producer:a.b=x"})
  void aWrongUserIsRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> KafkaUser.parse(text));
  }
}
