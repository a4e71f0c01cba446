package io.sealift.system.cluster;

import static io.sealift.system.cluster.EcsUser.assertRefused;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.aliyun.kms20160120.Client;
import com.aliyun.kms20160120.models.CancelKeyDeletionRequest;
import com.aliyun.kms20160120.models.CreateAliasRequest;
import com.aliyun.kms20160120.models.CreateKeyRequest;
import com.aliyun.kms20160120.models.CreateKeyResponseBody.CreateKeyResponseBodyKeyMetadata;
import com.aliyun.kms20160120.models.CreateKeyVersionRequest;
import com.aliyun.kms20160120.models.DeleteAliasRequest;
import com.aliyun.kms20160120.models.DescribeKeyRequest;
import com.aliyun.kms20160120.models.DescribeKeyResponseBody.DescribeKeyResponseBodyKeyMetadata;
import com.aliyun.kms20160120.models.DescribeKeyVersionRequest;
import com.aliyun.kms20160120.models.DisableKeyRequest;
import com.aliyun.kms20160120.models.EnableKeyRequest;
import com.aliyun.kms20160120.models.EncryptRequest;
import com.aliyun.kms20160120.models.ListAliasesByKeyIdRequest;
import com.aliyun.kms20160120.models.ListKeyVersionsRequest;
import com.aliyun.kms20160120.models.ListKeyVersionsResponseBody;
import com.aliyun.kms20160120.models.ListKeysRequest;
import com.aliyun.kms20160120.models.ListResourceTagsRequest;
import com.aliyun.kms20160120.models.ScheduleKeyDeletionRequest;
import com.aliyun.kms20160120.models.TagResourceRequest;
import com.aliyun.kms20160120.models.UpdateAliasRequest;
import com.aliyun.kms20160120.models.UpdateKeyDescriptionRequest;
import com.aliyun.kms20160120.models.UpdateRotationPolicyRequest;
import io.sealift.system.process.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys of two regions through the official client. */
@OnSharedCluster
@Tag("gate")
class KmsSdkIT {

  private final SharedCluster cluster;
  private final Client west;
  private final Client north;

  KmsSdkIT(SharedCluster cluster) throws Exception {
    this.cluster = cluster;
    this.west = new EcsClients(cluster.client()).kms(WEST);
    this.north = new EcsClients(cluster.client()).kms(NORTH);
  }

  private static CreateKeyResponseBodyKeyMetadata create(Client kms) throws Exception {
    return kms.createKey(new CreateKeyRequest().setDescription("ours")).getBody().getKeyMetadata();
  }

  private String state(String keyId) throws Exception {
    return west.describeKey(new DescribeKeyRequest().setKeyId(keyId))
        .getBody()
        .getKeyMetadata()
        .getKeyState();
  }

  @Test
  void aKeyIsReadyWhenItsMakingIsAnswered() throws Exception {
    CreateKeyResponseBodyKeyMetadata made = create(west);

    assertThat(made.getKeyId()).startsWith("key-");
    assertThat(made.getKeyState()).isEqualTo("Enabled");
    assertThat(made.getArn()).contains(WEST, made.getKeyId());
    assertThat(made.getDescription()).isEqualTo("ours");
    assertThat(keys(west)).contains(made.getKeyId());
    assertThat(keys(north)).doesNotContain(made.getKeyId());
  }

  @Test
  void aRegionKnowsNoKeyOfAnother() throws Exception {
    String id = create(west).getKeyId();

    assertRefused(
        404,
        "Forbidden.KeyNotFound",
        () -> north.describeKey(new DescribeKeyRequest().setKeyId(id)));
    assertRefused(
        404, "Forbidden.KeyNotFound", () -> north.disableKey(new DisableKeyRequest().setKeyId(id)));
    assertThat(state(id)).isEqualTo("Enabled");
  }

  private static Iterable<String> keys(Client kms) throws Exception {
    return kms
        .listKeys(new ListKeysRequest().setPageSize(100))
        .getBody()
        .getKeys()
        .getKey()
        .stream()
        .map(key -> key.getKeyId())
        .toList();
  }

  @Test
  void everyStateAllowsWhatIsDocumented() throws Exception {
    String id = create(west).getKeyId();
    CreateKeyVersionRequest rotate = new CreateKeyVersionRequest().setKeyId(id);

    west.disableKey(new DisableKeyRequest().setKeyId(id));
    assertThat(state(id)).isEqualTo("Disabled");
    assertRefused(409, "Rejected.Disabled", () -> west.createKeyVersion(rotate));
    west.enableKey(new EnableKeyRequest().setKeyId(id));
    assertThat(state(id)).isEqualTo("Enabled");
    assertRefused(
        409,
        "Rejected.StateModifiedFailed",
        () -> west.cancelKeyDeletion(new CancelKeyDeletionRequest().setKeyId(id)));
    west.disableKey(new DisableKeyRequest().setKeyId(id));
    west.scheduleKeyDeletion(
        new ScheduleKeyDeletionRequest().setKeyId(id).setPendingWindowInDays(7));
    assertThat(state(id)).isEqualTo("PendingDeletion");
    assertRefused(409, "Rejected.PendingDeletion", () -> west.createKeyVersion(rotate));
    assertRefused(
        409,
        "Rejected.StateModifiedFailed",
        () -> west.enableKey(new EnableKeyRequest().setKeyId(id)));
    west.cancelKeyDeletion(new CancelKeyDeletionRequest().setKeyId(id));
    assertThat(state(id)).isEqualTo("Enabled");
    assertRefused(
        404,
        "Forbidden.KeyNotFound",
        () -> west.describeKey(new DescribeKeyRequest().setKeyId("key-nowhere")));
  }

  @Test
  void aKeyEncryptsNoDataOfItsOwner() throws Exception {
    EncryptRequest encrypt =
        new EncryptRequest().setKeyId(create(west).getKeyId()).setPlaintext("AAAA");

    assertRefused(400, "UnsupportedOperation", () -> west.encrypt(encrypt));
  }

  private ListKeyVersionsResponseBody versions(String keyId) throws Exception {
    return west.listKeyVersions(new ListKeyVersionsRequest().setKeyId(keyId)).getBody();
  }

  @Test
  void aNewVersionBecomesThePrimaryOne() throws Exception {
    String id = create(west).getKeyId();
    String before = metadata(id).getPrimaryKeyVersion();

    String made =
        west.createKeyVersion(new CreateKeyVersionRequest().setKeyId(id))
            .getBody()
            .getKeyVersion()
            .getKeyVersionId();

    assertThat(made).isNotEqualTo(before);
    assertThat(versions(id).getTotalCount()).isEqualTo(2);
    assertThat(versions(id).getKeyVersions().getKeyVersion())
        .extracting(version -> version.getKeyVersionId())
        .containsExactly(before, made);
    assertThat(
            west.describeKeyVersion(
                    new DescribeKeyVersionRequest().setKeyId(id).setKeyVersionId(made))
                .getBody()
                .getKeyVersion()
                .getCreationDate())
        .isNotEmpty();
    assertThat(metadata(id).getPrimaryKeyVersion()).isEqualTo(made);
    assertRefused(
        404,
        "Forbidden.KeyVersionNotFound",
        () ->
            west.describeKeyVersion(
                new DescribeKeyVersionRequest().setKeyId(id).setKeyVersionId("none")));
  }

  private DescribeKeyResponseBodyKeyMetadata metadata(String keyId) throws Exception {
    return west.describeKey(new DescribeKeyRequest().setKeyId(keyId)).getBody().getKeyMetadata();
  }

  @Test
  void rotationAndDescriptionAreChangedAndShown() throws Exception {
    String id = create(west).getKeyId();
    UpdateRotationPolicyRequest yearly =
        new UpdateRotationPolicyRequest()
            .setKeyId(id)
            .setEnableAutomaticRotation(true)
            .setRotationInterval("365d");
    west.updateRotationPolicy(yearly);
    assertThat(metadata(id).getAutomaticRotation()).isEqualTo("Enabled");
    assertThat(metadata(id).getRotationInterval()).isEqualTo("365d");
    assertThat(metadata(id).getNextRotationDate()).isNotEmpty();

    assertRefused(
        400, "InvalidParameter", () -> west.updateRotationPolicy(yearly.setRotationInterval("6d")));
    assertRefused(
        400, "MissingParameter", () -> west.updateRotationPolicy(yearly.setRotationInterval(null)));
    west.updateRotationPolicy(
        new UpdateRotationPolicyRequest().setKeyId(id).setEnableAutomaticRotation(false));
    assertThat(metadata(id).getAutomaticRotation()).isEqualTo("Disabled");

    UpdateKeyDescriptionRequest text =
        new UpdateKeyDescriptionRequest().setKeyId(id).setDescription("theirs");
    west.updateKeyDescription(text);
    assertThat(metadata(id).getDescription()).isEqualTo("theirs");

    west.disableKey(new DisableKeyRequest().setKeyId(id));
    assertRefused(
        409,
        "Rejected.Disabled",
        () -> west.createKeyVersion(new CreateKeyVersionRequest().setKeyId(id)));
    west.scheduleKeyDeletion(
        new ScheduleKeyDeletionRequest().setKeyId(id).setPendingWindowInDays(7));
    assertRefused(409, "Rejected.PendingDeletion", () -> west.updateKeyDescription(text));
  }

  @Test
  void anImageThatAnOlderVersionSealedOpensAndOneUnderADisabledKeyDoesNot(@TempDir Path work)
      throws Exception {
    ClusterClient client = cluster.client();
    Path disk = new TestDisk(2, 1, 5).write(work.resolve("disk.raw"));
    String key = create(west).getKeyId();
    String image = client.importImage(WEST, "kept", disk, "--key", key);
    west.createKeyVersion(new CreateKeyVersionRequest().setKeyId(key));

    Path exported = client.exportImage(image, WEST, work.resolve("after.raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);

    Terminal.Ended disabling = client.run("key", "disable", key);
    assertThat(disabling.out())
        .contains("0 running copies were stopped, 1 image cannot be used until the key is enabled");
    assertThat(client.export(image, WEST, work.resolve("closed.raw")).exitCode()).isNotZero();
    west.enableKey(new EnableKeyRequest().setKeyId(key));
    assertThat(Files.mismatch(disk, client.exportImage(image, WEST, work.resolve("open.raw"))))
        .isEqualTo(-1);
  }

  @Test
  void aliasesNameKeysAndMoveBetweenThem() throws Exception {
    String first = create(west).getKeyId();
    String second = create(west).getKeyId();
    CreateAliasRequest alias = new CreateAliasRequest().setAliasName("alias/a").setKeyId(first);
    west.createAlias(alias);

    assertRefused(400, "AliasAlreadyExists", () -> west.createAlias(alias));
    assertThat(metadata("alias/a").getKeyId()).isEqualTo(first);
    west.updateAlias(new UpdateAliasRequest().setAliasName("alias/a").setKeyId(second));
    assertThat(
            west.listAliasesByKeyId(new ListAliasesByKeyIdRequest().setKeyId(second))
                .getBody()
                .getAliases()
                .getAlias())
        .hasSize(1);
    west.deleteAlias(new DeleteAliasRequest().setAliasName("alias/a"));
    assertRefused(
        404,
        "Forbidden.AliasNotFound",
        () -> west.deleteAlias(new DeleteAliasRequest().setAliasName("alias/a")));
  }

  @Test
  void tagsOfKeysAreKept() throws Exception {
    String id = create(west).getKeyId();

    west.tagResource(
        new TagResourceRequest()
            .setKeyId(id)
            .setTags("[{\"TagKey\":\"team\",\"TagValue\":\"web\"}]"));

    assertThat(
            west.listResourceTags(new ListResourceTagsRequest().setKeyId(id))
                .getBody()
                .getTags()
                .getTag()
                .get(0)
                .getTagValue())
        .isEqualTo("web");
  }
}
