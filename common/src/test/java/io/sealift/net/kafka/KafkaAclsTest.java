package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class KafkaAclsTest {
  private static final List<RegionId> REGIONS =
      List.of(new RegionId("north"), new RegionId("south"));
  private static final Set<AclBinding> RULES =
      new KafkaRequirements(Topics.DEFAULT, REGIONS, List.of(), (short) 1, true)
          .withDefaultUsers(REGIONS, role -> List.of())
          .acls();

  /** What a role may do with topics and groups, as {@code READ name}. */
  private static Set<String> rightsOf(String principal) {
    return RULES.stream()
        .filter(rule -> rule.entry().principal().equals("User:" + principal))
        .map(rule -> rule.entry().operation() + " " + rule.pattern().name())
        .collect(Collectors.toSet());
  }

  @Test
  void anAgentReadsItsRegionsTasksAndWhoElseThereIsAndWritesForItsRegionAlone() {
    assertThat(rightsOf("agent-north"))
        .containsExactlyInAnyOrder(
            "READ sealift.copy-tasks.north",
            "READ sealift.views.north",
            "READ sealift.directives",
            "WRITE sealift.agents.north",
            "WRITE sealift.reports.north",
            "READ sealift.agents.north",
            "ALTER_CONFIGS sealift.agents.north");
  }

  @Test
  void noAgentReadsATopicThatAnAgentWrites() {
    List<AclBinding> ofAgents =
        RULES.stream()
            .filter(rule ->
                rule.entry().principal().startsWith("User:agent-")
                    && rule.pattern().resourceType() == ResourceType.TOPIC)
            .toList();
    List<String> written =
        ofAgents.stream()
            .filter(rule -> rule.entry().operation() == AclOperation.WRITE)
            .map(rule -> rule.pattern().name())
            .toList();

    assertThat(ofAgents)
        .filteredOn(rule -> rule.entry().operation() == AclOperation.READ)
        .isNotEmpty()
        .noneMatch(
            rule -> written.stream().anyMatch(topic -> topic.startsWith(rule.pattern().name())));
  }

  @Test
  void aProducerWritesRequestsAndReadsEvents() {
    assertThat(rightsOf("producer"))
        .containsExactlyInAnyOrder(
            "WRITE sealift.copy-requests", "READ sealift.job-events", "READ sealift.users.");
  }

  @Test
  void nobodyHasRightsOnAllTopicsAndAMonitorOnlyDescribes() {
    assertThat(RULES).noneMatch(rule -> rule.pattern().name().equals("*"));
    assertThat(RULES)
        .filteredOn(rule -> rule.pattern().resourceType() == ResourceType.CLUSTER)
        .filteredOn(rule -> !rule.entry().principal().equals("User:coordinator"))
        .isNotEmpty()
        .allSatisfy(rule -> {
          assertThat(rule.entry().principal()).isEqualTo("User:monitor");
          assertThat(rule.entry().operation())
              .isIn(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);
        });
    assertThat(rightsOf("monitor")).noneMatch(right -> right.matches("(READ|WRITE|ALTER).*"));
  }

  @Test
  void aCoordinatorOnlyDescribesTheBrokers() {
    assertThat(RULES)
        .filteredOn(rule -> rule.pattern().resourceType() == ResourceType.CLUSTER)
        .filteredOn(rule -> rule.entry().principal().equals("User:coordinator"))
        .extracting(rule -> rule.entry().operation())
        .containsExactlyInAnyOrder(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);
  }

  @Test
  void onlyACoordinatorWritesTasksDirectivesAndTheJournal() {
    assertThat(RULES)
        .filteredOn(rule ->
            rule.entry().operation() == AclOperation.WRITE
                && rule.pattern()
                    .name()
                    .matches(
                        "sealift\\.(copy-tasks\\..*|directives|journal|archive|commands|nonces)"))
        .isNotEmpty()
        .allSatisfy(rule -> assertThat(rule.entry().principal()).isEqualTo("User:coordinator"));
  }

  @Test
  void onlyEventTopicsAndUsersGroupsAreUsedThroughARuleForSeveralNames() {
    assertThat(RULES)
        .filteredOn(rule -> rule.pattern().patternType() != PatternType.LITERAL)
        .extracting(rule -> rule.entry().operation() + " " + rule.pattern().name())
        .containsOnly(
            "READ sealift.users.",
            "CREATE sealift.job-events.",
            "WRITE sealift.job-events.",
            "DESCRIBE_CONFIGS sealift.job-events.",
            "DESCRIBE sealift.",
            "DESCRIBE_CONFIGS sealift.");
  }
}
