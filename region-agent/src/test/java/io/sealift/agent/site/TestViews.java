package io.sealift.agent.site;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.Hashes;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJsonBuilder;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyJson;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage.ImageWithReaders;
import io.sealift.protocol.view.ViewMessage.ViewHead;
import io.sealift.protocol.view.ViewMessage.ViewPage;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.TextSigner;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Builds the messages of views. */
public final class TestViews {

  public static final AccountId ACME = new AccountId("acme");
  public static final AccessKey HOST = new AccessKey("ak-1", "the secret of the host");

  private static final TextSigner COORDINATOR = new TextSigner(List.of(new byte[32]));

  private TestViews() {}

  public static HostAccessKey key(
      AccessKey key, AccountId account, Optional<Instant> expiresAt, String... scope) {
    return new HostAccessKey(
        key.id(),
        account,
        HostAccessKeyProof.publicKeyOf(key.secret()),
        List.of(scope),
        expiresAt,
        "auto");
  }

  public static HostAccessKey host(String... scope) {
    return key(HOST, ACME, Optional.empty(), scope);
  }

  /** Its id is {@code m-NAME}, and it replaces {@code m-oldNAME}. */
  public static ImageWithReaders image(
      String name, SnapshotId snapshot, DiskDigest digest, Optional<Refusal> refusal) {
    ImageJson image =
        ImageJsonBuilder.builder()
            .imageId(new ImageId("m-" + name))
            .region(new RegionId("north"))
            .owner(ACME)
            .sharedWith(List.of())
            .name(name)
            .version(1)
            .status(ImageStatus.AVAILABLE)
            .disks(List.of(new ImageJson.ImageDisk(snapshot, 1, 1, Optional.empty(), digest)))
            .tags(Map.of())
            .createdAt(Instant.EPOCH)
            .build();
    SiteImage site =
        new SiteImage(
            image,
            List.of(),
            VersionJson.VersionState.RELEASED,
            true,
            Optional.empty(),
            List.of(),
            Optional.empty(),
            List.of(new ImageId("m-old" + name)),
            refusal);
    return new ImageWithReaders(List.of(ACME), SignedImage.of(site, COORDINATOR));
  }

  public static ViewPage page(
      int number, List<HostAccessKey> accessKeys, List<KeyJson> keys, ImageWithReaders... images) {
    String id = Hashes.sha256Hex(StrictJson.bytes(List.of(accessKeys, keys, List.of(images))));
    return new ViewPage(number, id, accessKeys, keys, List.of(images));
  }

  /** Its id is {@code view-REVISION}. */
  public static ViewHead head(long revision, Optional<Long> maxOffline, ViewPage... pages) {
    return new ViewHead(
        new SignedJournalPosition(new JournalPosition(1, "first", revision), "c2lnbmVk"),
        List.of(),
        "view-" + revision,
        Stream.of(pages).collect(Collectors.toMap(ViewPage::number, ViewPage::id)),
        maxOffline);
  }

  public static void send(RecordHandler listener, SiteMessage... messages) {
    for (SiteMessage message : messages) {
      byte[] value = JsonMessageCodec.of(SiteMessage.class).encode(message);
      listener.handle(new ConsumerRecord<>("views", 0, 0, message.key(), value));
    }
  }

  /** Lets an agent without saved state serve a view of one page. */
  public static void serve(HostAuthorizer authorizer, Optional<Long> maxOffline, ViewPage page) {
    authorizer.setSigner(new TextSigner(List.of(new byte[1])));
    SiteViewListener listener = new SiteViewListener(authorizer, () -> {});
    send(listener, page, head(1, maxOffline, page));
    listener.onCaughtUp();
  }
}
