package io.sealift.coordinator.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which fields of requests a record has. */
class ResourceIdCollectorTest {
  private final ResourceIdCollector resources =
      new ResourceIdCollector(key -> Optional.of("south").filter(region -> key.equals("key-1")));

  @Test
  void idsAreKnownByTheirFields() {
    resources.add("jobId", "j-1");
    resources.add("DestinationRegionId", "south");
    resources.add("KMSKeyId", "key-1");
    resources.add("DestinationKeyId", "alias/web");
    resources.add("DiskDeviceMapping.1.SnapshotId", "s-1");
    resources.add("ResourceId.12", "m-1");
    resources.add("AliasName", "alias/new");
    resources.add("AddAccount.1", "bob");

    assertThat(resources.job()).contains("j-1");
    assertThat(resources.regions()).containsExactly("south");
    assertThat(resources.keys())
        .extracting(key -> key.keyId())
        .containsExactly("key-1", "alias/web");
    assertThat(resources.keys())
        .extracting(key -> key.region().orElse(""))
        .containsExactly("south", "");
    assertThat(resources.resources()).containsExactly("s-1", "m-1", "alias/new", "share:bob");
  }

  @ParameterizedTest
  @ValueSource(strings = {"image", "imageId", "baseId"})
  void aFieldThatTakesANameOrAnIdIsRecordedOnlyAsAnId(String field) {
    List.of("payroll", "payroll:7", "bob/payroll", "m-1")
        .forEach(value -> resources.add(field, value));

    assertThat(resources.resources()).containsExactly("m-1");
  }

  @Test
  void aKeyIsNamedByItsArnToo() {
    resources.add("ProtectedResourceArn", "acs:kms:south:alice:key/key-1");

    assertThat(resources.keys()).extracting(key -> key.keyId()).containsExactly("key-1");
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
    resources.add(field, "value");

    assertThat(resources.job()).isEmpty();
    assertThat(resources.keys()).isEmpty();
    assertThat(resources.regions()).isEmpty();
    assertThat(resources.resources()).isEmpty();
  }

  @Test
  void aRecordDoesNotGrowWithItsRequest() {
    for (int i = 0; i < 10_000; i++) {
      resources.add("stackId", i + "m".repeat(1_000));
    }

    assertThat(resources.resources()).hasSize(50).allMatch(id -> id.length() <= 131);
    assertThat(resources.omitted()).contains(9_950);
  }

  @Test
  void deletionProtectionIsRecordedAsOnOrOff() {
    List.of("a secret", "True", "false")
        .forEach(value -> resources.add("EnableDeletionProtection", value));

    assertThat(resources.resources())
        .containsExactly("deletion-protection:on", "deletion-protection:off");
  }
}
