package io.sealift.agent.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.view.HostAccessKey;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.protocol.view.ViewMessage;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** An agent that gets its view, and its hosts' proofs, from the fuzzer. */
public final class FuzzedSite {
  private static final RegionId NORTH = new RegionId("north");
  private static final SnapshotId SNAPSHOT = new SnapshotId("s-1");
  private static final HostAccessKey HOST = TestViews.host("web");
  private static final HostApi.ImageSelector ALL =
      new HostApi.ImageSelector(Optional.empty(), Optional.empty());
  private static final ViewMessage.ImageWithReaders WEB =
      TestViews.image("web", SNAPSHOT, DiskDigest.of(new byte[32]), Optional.empty());
  private static final ViewMessage.ViewPage PAGE = TestViews.page(7, List.of(HOST), List.of(), WEB);
  private static final HostAuthorizer SERVING = serving();

  private FuzzedSite() {}

  private static HostAuthorizer serving() {
    InstantSource clock = InstantSource.fixed(Instant.EPOCH);
    HostAuthorizer authorizer =
        new HostAuthorizer(NORTH, new CoordinatorTimeEstimator(clock, clock), clock);
    TestViews.serve(authorizer, Optional.empty(), PAGE);
    return authorizer;
  }

  public static List<SiteMessage> validMessages() {
    return List.of(PAGE, TestViews.head(2, Optional.of(60L), PAGE));
  }

  public static SignedImage validImage() {
    return WEB.image();
  }

  /** Assembles a view with this page or head, and looks up the images of each access key. */
  public static Optional<?> assemble(SiteMessage message) {
    return view(message);
  }

  private static Optional<SiteView> view(SiteMessage message) {
    ViewMessage.ViewPage page = message instanceof ViewMessage.ViewPage given ? given : PAGE;
    SiteViewAssembler assembler = new SiteViewAssembler();
    assembler.add(page);
    assembler.add(TestViews.head(1, Optional.empty(), page));
    assertThat(assembler.assemble()).isPresent();
    assembler.add(message);
    Optional<SiteView> view = assembler.assemble();
    for (HostAccessKey key : page.accessKeys()) {
      List<SignedImage> readable =
          page.images().stream()
              .filter(text -> text.readers().contains(key.account()))
              .map(ViewMessage.ImageWithReaders::image)
              .toList();
      view.ifPresent(whole -> assertThat(whole.find(key, ALL)).isSubsetOf(readable));
    }
    return view;
  }

  /** Reads a snapshot by an image with this text. A malformed image must not hold back its page. */
  public static DiskDigest image(String text) {
    var image = new ViewMessage.ImageWithReaders(WEB.readers(), new SignedImage(text, ""));
    return view(TestViews.page(7, List.of(HOST), List.of(), image))
        .orElseThrow()
        .requireReadable(HOST, SNAPSHOT);
  }

  public static String validProof() {
    return HostAccessKeyProof.of(TestViews.HOST, NORTH, SERVING.greet("ab").challenge()).text();
  }

  public static Optional<HostAccessKey> proof(String text) {
    Optional<HostAccessKeyProof> proof = HostAccessKeyProof.parse(text);
    proof.ifPresent(parsed -> assertThat(parsed.text()).isEqualTo(text));
    Optional<HostAccessKey> key = proof.map(SERVING::authenticate);
    if (key.isPresent()) {
      // Base64 has several spellings for the end of a signature.
      assertThat(text).startsWith(validProof().substring(0, validProof().length() - 3));
    }
    return key;
  }

  public static HostApi.SiteImages find(HostApi.ImageSelector choice) {
    return SERVING.find(HOST, choice);
  }
}
