package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sites and producers that keep their rights on a Kafka whose ACLs Sealift does not manage. */
class LeftoverRightsIT {
  private static final String INIT = "--admin-config kafka-admin.properties";
  private static final String COUNT =
      "echo found $(sealift status --json | grep -o KAFKA_RIGHTS_REMAIN | wc -l)";

  @TempDir private Path work;

  @Test
  void theyAreAProblemUntilItsCommandHasEndedTheRights() throws Exception {
    try (PlainKafka kafka =
            new PlainKafka(work.resolve("kafka"), PlainKafka.NEWEST, "", "images-head");
        Admin admin = kafka.admin();
        TenantInstallation sealift =
            new TenantInstallation(work.resolve("sealift"), kafka, "images.", "admin")) {
      sealift.run(sealift.initCommand(INIT, "north,south", "north,south,west"));
      sealift.startCoordinator("images-head", "north,south,west");
      sealift.runLoggedIn("sealift account create shop --role operator");
      String created = sealift.runLoggedIn("sealift account key-create shop --kafka producer 2>&1");
      sealift.run(initCommandIn(created).replace("=USER", "=till"));
      String key = sealift.run("cat producer/*").replaceFirst("(?s).*(ak-[a-z0-9]{20}).*", "$1");

      sealift.runLoggedIn("sealift region remove south && sealift account key-disable shop " + key);
      sealift.awaitOutput(COUNT, "found 2");
      assertThat(status(sealift))
          .contains("The removed site south has rights on Kafka", "account key-delete shop " + key);

      // A user that can only delete the topics must not end the problem.
      Path login = sealift.directory().resolve("kafka-admin.properties");
      Files.writeString(
          login.resolveSibling("head.properties"),
          Files.readString(login).replace("\"admin", "\"images-head"));
      assertThat(
              sealift.run(
                  "sealift init kafka --admin-config head.properties --prefix images. --remove"
                      + " south 2>&1 || true"))
          .contains("the rights of south would remain");

      sealift.runLoggedIn("sealift account key-delete shop " + key);
      for (String line :
          status(sealift).lines().filter(text -> text.contains("to end its rights")).toList()) {
        sealift.run(initCommandIn(line));
      }
      sealift.awaitOutput(COUNT, "found 0");
      assertThat(admin.describeAcls(aclsOf("images-south")).values().get()).isEmpty();
      assertThat(admin.describeAcls(aclsOf("till")).values().get()).isEmpty();

      // A coordinator that may read ACLs sees their deletion, although the topics stay.
      admin
          .createAcls(
              List.of(
                  new AclBinding(
                      new ResourcePattern(
                          ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                      new AccessControlEntry(
                          "User:images-head",
                          "*",
                          AclOperation.DESCRIBE,
                          AclPermissionType.ALLOW))))
          .all()
          .get();
      sealift.runLoggedIn("sealift region remove north");
      sealift.awaitOutput(COUNT, "found 1");
      admin.deleteAcls(List.of(aclsOf("images-north"))).all().get();
      sealift.awaitOutput(COUNT, "found 0");
    }
  }

  private static String status(TenantInstallation sealift) throws IOException {
    return sealift.runLoggedIn("sealift status 2>&1 || true");
  }

  private static String initCommandIn(String output) {
    return output
        .replaceFirst("(?s).*(sealift init kafka[^\\n]*).*", "$1")
        .replace("FILE", "kafka-admin.properties");
  }

  private static AclBindingFilter aclsOf(String user) {
    return new AclBindingFilter(
        ResourcePatternFilter.ANY,
        new AccessControlEntryFilter(
            "User:" + user, null, AclOperation.ANY, AclPermissionType.ANY));
  }
}
