package io.sealift.client.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.ApiJson;
import io.sealift.client.RestFailure;
import io.sealift.client.site.KnownSitesCache.SavedSite;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SignedVacantName;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import io.sealift.security.signature.TextSigner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a host makes of an agent's answers, also of a hostile one's. */
class SiteImageCatalogTest {
  static final TextSigner COORDINATOR = new TextSigner(List.of(new byte[32]));

  private static final SavedSite SOUTH =
      new SavedSite(new RegionId("south"), List.of(), COORDINATOR.verifier().encoded(), true);
  private static final SignedImage OLD = signed("south", "alice", "web", 6, false);
  private static final SignedImage LATEST = signed("south", "alice", "web", 7, true);
  private static final SignedImage UNRELEASED = signed("south", "alice", "web", 8, false);
  private static final SignedImage SHARED = signed("south", "bob", "web", 9, true);

  static String id(int version) {
    return "m-" + String.valueOf(version).repeat(20);
  }

  private static String digest(int version) {
    return ImageDigest.of(List.of(disk(version))).value();
  }

  private static DiskDigest disk(int version) {
    return new DiskDigest("sld1-" + String.valueOf(version).repeat(64));
  }

  static SignedImage signed(String region, String owner, String name, int version, boolean latest) {
    String json =
        """
        {"image": {"imageId": "%s", "region": "%s", "owner": "%s", "sharedWith": [], "name": "%s",
          "version": %d, "digest": "%s", "status": "AVAILABLE", "progress": 100,
          "disks": [{"snapshotId": "s-1", "sizeBytes": 1, "storedBytes": 1, "digest": "%8$s"}],
          "keyName": "default", "tags": {}, "createdAt": "2026-01-01T00:00:00Z"},
         "geometries": [], "state": "RELEASED", "latest": %b, "notice": "behind",
         "releasedLater": [], "replaces": ["m-lost%5$d"]}\
        """
            .formatted(
                id(version), region, owner, name, version, digest(version), latest, disk(version));
    try {
      return SignedImage.of(
          ApiJson.decode(json.getBytes(StandardCharsets.UTF_8), SiteImage.class), COORDINATOR);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static SiteImageCatalog catalog(SignedImage... answer) throws IOException {
    return SiteImageCatalog.verify(
        SOUTH,
        new AccountId("alice"),
        new HostApi.SiteImages(List.of(answer), "auto", Optional.empty(), Optional.empty()));
  }

  private static int version(String text) throws IOException {
    return catalog(UNRELEASED, SHARED, LATEST, OLD).find(text).image().version();
  }

  private static void assertMissing(String text, SignedImage... answer) {
    assertThatThrownBy(() -> catalog(answer).find(text))
        .isInstanceOfSatisfying(RestFailure.class, e -> assertThat(e.status()).isEqualTo(404));
  }

  @Test
  void eachFormOfANameFindsItsVersion() throws IOException {
    assertThat(version("web")).isEqualTo(7);
    assertThat(version("web:latest")).isEqualTo(7);
    assertThat(version("alice/web")).isEqualTo(7);
    assertThat(version("web:8")).isEqualTo(8);
    assertThat(version("web@" + digest(6))).isEqualTo(6);
    assertThat(version("bob/web")).isEqualTo(9);
    assertThat(version(id(6))).isEqualTo(6);
    assertThat(version(id(8).substring(0, 12))).isEqualTo(8);
  }

  private static SiteImageCatalog withVacantName(SignedVacantName name, SignedImage... images)
      throws IOException {
    return SiteImageCatalog.verify(
        SOUTH,
        new AccountId("alice"),
        new HostApi.SiteImages(
            List.of(images), "auto", Optional.empty(), Optional.of(List.of(name))));
  }

  @Test
  void aVacantNameCountsOnlyAsSignedAndForItsOwnersNameWithoutAnOffer() throws IOException {
    var vacant =
        new VacantName(
            new AccountId("bob"), "web", new DecisionSequenceNumber(1, 1), List.of(), List.of(8));
    SignedVacantName signed = SignedVacantName.of(vacant, COORDINATOR);
    var altered = new SignedVacantName(signed.text().replace("[8]", "[9]"), signed.signature());

    assertThat(withVacantName(signed).findVacant("bob/web")).contains(vacant);
    assertThat(withVacantName(signed).findVacant("web")).isEmpty();
    assertThat(withVacantName(signed).findVacant("bob/db")).isEmpty();
    assertThat(withVacantName(signed, SHARED).findVacant("bob/web")).isEmpty();
    assertThatThrownBy(() -> withVacantName(altered)).isInstanceOf(ForgedImageException.class);
  }

  @Test
  void anotherImageIsNeverTakenForTheOneThatWasAsked() {
    assertMissing("db", LATEST);
    assertMissing("web", SHARED);
    assertMissing("bob/web", LATEST);
    assertMissing("web", UNRELEASED);
    assertMissing("web:6", LATEST);
    assertMissing("web@" + digest(6), LATEST);
    assertMissing(id(6), LATEST, signed("south", "alice", id(6), 1, true));
  }

  @Test
  void aNameThatBeginsAnIdIsRefused() {
    String name = id(7).substring(0, 12);
    assertMissing(name, LATEST, signed("south", "alice", name, 1, true));
  }

  @Test
  void ofTwoLatestVersionsTheHigherOneCounts() throws IOException {
    SiteImageCatalog both = catalog(signed("south", "alice", "web", 6, true), LATEST);
    assertThat(both.find("web").image().version()).isEqualTo(7);
  }

  @Test
  void oneForgedImageRefusesTheWholeAnswer() throws IOException {
    SiteImage siteImage = catalog(UNRELEASED).images().get(0);
    byte[] otherKey = new byte[32];
    otherKey[0] = 1;
    for (SignedImage forged :
        List.of(
            new SignedImage(UNRELEASED.text().replace("false", "true"), UNRELEASED.signature()),
            new SignedImage(UNRELEASED.text(), "not base64!"),
            SignedImage.of(siteImage, new TextSigner(List.of(otherKey))),
            signed("north", "alice", "web", 8, true))) {
      assertThatThrownBy(() -> catalog(LATEST, forged)).isInstanceOf(ForgedImageException.class);
    }
  }

  @Test
  void theReadersOfALostCopyGetItsReplacement() throws IOException {
    assertThat(catalog(OLD, LATEST).find(new ImageId("m-lost7")).image().version()).isEqualTo(7);
    assertThatThrownBy(() -> catalog(OLD).find(new ImageId("m-lost7")))
        .isInstanceOf(RestFailure.class);
  }

  @Test
  void onlyABareNameGetsTheNotice() throws IOException {
    SiteImage siteImage = catalog(LATEST).find("web");

    assertThat(SiteImageCatalog.toLookupResult("web", siteImage).notice()).contains("behind");
    assertThat(SiteImageCatalog.toLookupResult("web:7", siteImage).notice()).isEmpty();
    assertThat(SiteImageCatalog.toLookupResult(id(7), siteImage).notice()).isEmpty();
  }

  private static SignedImage later(String field) {
    String text = "{" + field.replace('\'', '"') + "," + OLD.text().substring(1);
    return new SignedImage(text, COORDINATOR.sign("sealift/1/site-image", text));
  }

  @Test
  void anUnknownReasonRefusesOnlyItsImage() throws IOException {
    SiteImageCatalog site =
        catalog(LATEST, later("'refusal':{'reason':'LATER','field':'','details':[]}"));

    assertThat(site.find("web").refusal()).isEmpty();
    assertThat(site.find("web:6").refusal().orElseThrow().text()).contains("a newer Sealift");
    assertThatThrownBy(() -> site.find("web@sl2-ab")).hasMessageContaining("a newer Sealift");
  }

  @Test
  void onlyASignedEntryCanAskForANewerRelease() {
    SignedImage newer = later("'needsRelease':'99.0.0'");

    assertThatThrownBy(() -> catalog(newer)).hasMessageContaining("needs Sealift 99.0.0");
    assertThatThrownBy(() -> catalog(new SignedImage(newer.text(), OLD.signature())))
        .isInstanceOf(ForgedImageException.class);
  }
}
