package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.sealift.agent.site.FuzzedSite;
import io.sealift.agent.site.TestViews;
import io.sealift.client.ApiJson;
import io.sealift.client.RestFailure;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.coordinator.decision.FuzzedEngine;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.JsonErrorMessages;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SignedImage;
import io.sealift.protocol.view.SiteImage;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The requests of hosts, and the answers that an agent gives them. */
final class HostTargets {
  private static final RegionId NORTH = new RegionId("north");
  private static final String DISK =
      "'diskId':'00000000-0000-0000-0000-000000000001','owner':'acme','name':'web'";
  private static final String DISK_KEY =
      "{" + DISK + ",'wrappedKey':{'keyId':'key-1','keyVersion':1,'blob':'AAAA'}}";

  private HostTargets() {}

  static List<FuzzTarget> all() {
    return Stream.concat(requests().stream(), answers().stream()).toList();
  }

  private static List<FuzzTarget> requests() {
    return List.of(
        FuzzTarget.of(
            "host-proof",
            () -> List.of(Seeds.bytes(FuzzedSite.validProof())),
            input -> FuzzedSite.proof(Seeds.text(input)),
            RefusedException.class),
        FuzzTarget.of(
            "host-report",
            Seeds.json(
                "{'image':'web','region':'north-1','host':'pve1','entry':'web-incus',"
                    + "'hasTimer':true,'version':1,'error':'no room',"
                    + "'program':{'version':'0.1.0','date':'2027-01-01'}}"),
            input -> FuzzedEngine.host(request(input, HostReportApi.HostReport.class)),
            IOException.class),
        FuzzTarget.of(
            "image-choice",
            Seeds.json("{'name':'web','imageId':'m-web'}"),
            input -> FuzzedSite.find(request(input, HostApi.ImageSelector.class)),
            IOException.class),
        request("new-disk-key", HostApi.NewDiskKey.class, "{" + DISK + ",'key':'service'}"),
        request("disk-key", HostApi.DiskKey.class, DISK_KEY),
        request("transfer-start", SegmentTransferHandshake.Start.class, "{'key':'AAAA'}"));
  }

  private static List<FuzzTarget> answers() {
    return List.of(
        FuzzTarget.of(
            "greeting", HostTargets::greetingSeeds, HostTargets::greeting, IOException.class),
        FuzzTarget.of(
            "site-images",
            () ->
                List.of(
                    StrictJson.bytes(
                        FuzzedSite.find(
                            new HostApi.ImageSelector(Optional.empty(), Optional.empty())))),
            HostTargets::siteImages,
            IOException.class),
        FuzzTarget.of(
            "image-at-host", HostTargets::imageSeeds, HostTargets::image, IOException.class),
        FuzzTarget.of(
            "image-at-agent",
            HostTargets::imageSeeds,
            input -> FuzzedSite.image(Seeds.text(input)),
            RefusedException.class),
        answer(
            "disk-passphrase",
            HostApi.DiskPassphrase.class,
            "{'passphrase':'p','keyName':'vms','wrapped':" + DISK_KEY + "}"),
        answer(
            "transfer-ready",
            SegmentTransferHandshake.Ready.class,
            "{'endpoint':'a:1','transferId':'t'}"),
        FuzzTarget.of(
            "agent-error",
            () ->
                List.of(
                    StrictJson.bytes(
                        ErrorJson.of(
                            RefusedException.invalid("name", "is odd")
                                .remedy("to see all", "image list")
                                .refusal(),
                            "r-1"))),
            input -> RestFailure.ofAgent(400, ApiJson.decode(input, ErrorJson.class)).reason(),
            IOException.class));
  }

  private static FuzzTarget request(String name, Class<?> type, String seed) {
    return FuzzTarget.of(name, Seeds.json(seed), input -> request(input, type), IOException.class);
  }

  /** Reads a body like a server, and requires that it is the same after it was passed on. */
  static <T> T request(byte[] input, Class<T> type) throws IOException {
    T body;
    try {
      body = StrictJson.read(input, type);
    } catch (IOException e) {
      throw new IOException(JsonErrorMessages.explain(e), e);
    }
    assertThatCode(() -> assertThat(StrictJson.read(StrictJson.bytes(body), type)).isEqualTo(body))
        .doesNotThrowAnyException();
    return body;
  }

  private static FuzzTarget answer(String name, Class<?> type, String seed) {
    return FuzzTarget.of(
        name, Seeds.json(seed), input -> ApiJson.decode(input, type), IOException.class);
  }

  private static List<byte[]> greetingSeeds() {
    String signature = HostApi.Greeting.sign(TestSigner.SIGNER, NORTH, "ab");
    Optional<HostApi.OfflineStatus> alone = Optional.of(new HostApi.OfflineStatus(Instant.EPOCH));
    return List.of(
        StrictJson.bytes(
            new HostApi.Greeting("ab", signature, "ab-1.cd", alone, Optional.of(9103))));
  }

  private static Optional<HostApi.Greeting> greeting(byte[] input) throws IOException {
    Optional<HostApi.Greeting> signed =
        Optional.of(ApiJson.decode(input, HostApi.Greeting.class))
            .filter(greeting ->
                greeting.isSignedBy(NORTH, TestSigner.SIGNER.verifier().encoded().get(0)));
    signed.ifPresent(greeting -> assertThat(greeting.certificateSha256()).isEqualTo("ab"));
    return signed;
  }

  private static Optional<SignedImage> siteImages(byte[] input) throws IOException {
    List<SignedImage> signed =
        ApiJson.decode(input, HostApi.SiteImages.class).images().stream()
            .filter(image -> image.isSignedBy(TestSigner.SIGNER.verifier()))
            .toList();
    assertThat(signed).allMatch(image -> image.text().equals(FuzzedSite.validImage().text()));
    return signed.stream().findFirst();
  }

  private static List<byte[]> imageSeeds() {
    return List.of(Seeds.bytes(FuzzedSite.validImage().text()));
  }

  /** Whoever takes the head office can sign any text. */
  private static SiteImage image(byte[] input) throws IOException {
    SiteImage image = ApiJson.decode(input, SiteImage.class);
    return new SiteImageCatalog(NORTH, TestViews.ACME, List.of(image), List.of())
        .find("acme/web:1");
  }
}
