package io.sealift.coordinator.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which fields of requests a record has. */
class ResourceIdCollectorTest {
  private final ResourceIdCollector things =
      new ResourceIdCollector(key -> Optional.of("south").filter(region -> key.equals("key-1")));

  @Test
  void idsAreKnownByTheirFields() {
    things.add("jobId", "j-1");
    things.add("DestinationRegionId", "south");
    things.add("KMSKeyId", "key-1");
    things.add("DestinationKeyId", "alias/web");
    things.add("DiskDeviceMapping.1.SnapshotId", "s-1");
    things.add("ResourceId.12", "m-1");
    things.add("AliasName", "alias/new");
    things.add("AddAccount.1", "bob");

    assertThat(things.job()).contains("j-1");
    assertThat(things.regions()).containsExactly("south");
    assertThat(things.keys()).extracting(key -> key.keyId()).containsExactly("key-1", "alias/web");
    assertThat(things.keys())
        .extracting(key -> key.region().orElse(""))
        .containsExactly("south", "");
    assertThat(things.resources()).containsExactly("s-1", "m-1", "alias/new", "share:bob");
  }

  @ParameterizedTest
  @ValueSource(strings = {"image", "imageId", "baseId"})
  void aFieldThatTakesANameOrAnIdIsRecordedOnlyAsAnId(String field) {
    List.of("payroll", "payroll:7", "bob/payroll", "m-1")
        .forEach(value -> things.add(field, value));

    assertThat(things.resources()).containsExactly("m-1");
  }

  @Test
  void aKeyIsNamedByItsArnToo() {
    things.add("ProtectedResourceArn", "acs:kms:south:alice:key/key-1");

    assertThat(things.keys()).extracting(key -> key.keyId()).containsExactly("key-1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Plaintext",
        "accessKeySecret",
        "token",
        "ticket",
        "ImageName",
        "Description",
        "Tag.1.Key",
        "Tag.1.Value",
        "EncryptionContext",
        "RequestId",
        "requestToken",
        "Signature",
        "SignatureNonce",
        "SecurityToken",
        "TemplateBody",
        "Parameters.1.ParameterValue"
      })
  void namesTextsAndSecretsArePassedOver(String field) {
    things.add(field, "value");

    assertThat(things.job()).isEmpty();
    assertThat(things.keys()).isEmpty();
    assertThat(things.regions()).isEmpty();
    assertThat(things.resources()).isEmpty();
  }

  @Test
  void aRecordDoesNotGrowWithItsRequest() {
    for (int i = 0; i < 10_000; i++) {
      things.add("stackId", i + "m".repeat(1_000));
    }

    assertThat(things.resources()).hasSize(50).allMatch(id -> id.length() <= 131);
    assertThat(things.omitted()).contains(9_950);
  }

  @Test
  void deletionProtectionIsRecordedAsOnOrOff() {
    List.of("a secret", "True", "false")
        .forEach(value -> things.add("EnableDeletionProtection", value));

    assertThat(things.resources())
        .containsExactly("deletion-protection:on", "deletion-protection:off");
  }
}
