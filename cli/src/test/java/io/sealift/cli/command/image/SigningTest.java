package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.report.ExitCode;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.protocol.publisher.SshPrivateKey;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Publishers sign with the real {@code ssh-keygen}, and readers check. The proxy is a hostile head
 * office.
 */
@Tag("gate")
class SigningTest extends WithTransfers {
  private static final String IMPORTS = "POST /v1/imports";

  private final Map<String, String> more = new HashMap<>();
  private Path genuine = Path.of("");
  private Path backdoor = Path.of("");

  @Override
  protected Map<String, String> environment() {
    Map<String, String> all = new HashMap<>(super.environment());
    all.putAll(more);
    return all;
  }

  @BeforeEach
  void createKeys() throws Exception {
    shell("for k in ci thief; do ssh-keygen -q -t ed25519 -N '' -C $k@build -f $k || exit; done");
    genuine = disk("genuine.raw", 8 * BLOCK, 0, 5);
    backdoor = disk("backdoor.raw", 8 * BLOCK, 0, 6);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private JsonNode signed(Path disk, String key) {
    CliRun run = importing(disk, "--sign", file(key));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.json();
  }

  private CliRun trusting(String image) {
    return run(
        "image export %s -r a -o %s --force --trust %s"
            .formatted(image, file("out.raw"), file("ci.pub")));
  }

  private void assertRefused(CliRun run, String reason) {
    assertEnded(run, ExitCode.REFUSED.value(), reason);
    assertThat(directory.resolve("out.raw")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ed25519", "rsa -b 2048", "ecdsa -b 256", "ecdsa -b 521", "ecdsa -m PEM"})
  void aSignedVersionIsExportedAndOpenSshAcceptsItsSignature(String type) throws Exception {
    shell("rm ci ci.pub; ssh-keygen -q -N '' -C ci@build -f ci -t " + type);
    assertThat(SshPrivateKey.parse(shell("cat ci")).isEmpty()).isEqualTo(type.endsWith("PEM"));
    signed(genuine, "ci");
    JsonNode signature = json("image show golden").at("/signatures/0");
    Files.writeString(directory.resolve("signature"), signature.path("signature").asText() + "\n");
    Files.writeString(directory.resolve("text"), signature.path("text").asText() + "\n");

    assertEnded(trusting("golden"), 0, "golden:1 is signed by ci@build");
    assertThat(directory.resolve("out.raw")).hasSameBinaryContentAs(genuine);
    assertThat(run("image show golden").out())
        .containsPattern("Signed by +" + Pattern.quote(signature.path("signer").asText()));
    assertThat(
            shell(
                "sed 's/^/ci /' ci.pub >allowed; ssh-keygen -Y verify -f allowed -I ci -n sealift"
                    + " -s signature <text"))
        .startsWith("Good \"sealift\" signature for ci");
    assertThat(proxy.seen).noneMatch(request -> request.body().contains("PRIVATE"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "printf %s \"$(cat ci)\"",
        "sed 's/$/\\r/' ci",
        "echo $(cat ci)",
        "base64 -w0 ci",
        "sed -z 's/\\n/\\\\n/g' ci",
        "printf '\\357\\273\\277'; cat ci"
      })
  void aKeySignsAsAVariableDeliversIt(String delivery) throws Exception {
    shell(
        "(%s) >plain; ssh-keygen -q -p -a 1 -N secret -f ci; (%s) >locked; chmod 666 plain locked"
            .formatted(delivery, delivery));
    shell("printf '#!/bin/sh\\necho secret\\n' >ask; chmod +x ask");
    more.putAll(Map.of("SSH_ASKPASS", file("ask"), "SSH_ASKPASS_REQUIRE", "force"));

    signed(genuine, "plain");
    signed(backdoor, "locked");

    assertEnded(trusting("golden:1"), 0, "is signed");
    assertEnded(trusting("golden:2"), 0, "is signed");
  }

  @Test
  void aKeyMayComeFromAPipe() throws Exception {
    shell("mkfifo pipe; timeout 60 cp ci pipe >/dev/null 2>&1 &");

    signed(genuine, "pipe");

    assertEnded(trusting("golden"), 0, "is signed");
  }

  @Test
  void aMissingOrMisplacedSecretIsNamedAndNotShown() throws Exception {
    shell("echo >empty; head -3 ci >cut");
    assertEnded(importing(genuine, "--sign", file("empty")), 2, "may read the secret");
    assertEnded(importing(genuine, "--sign", file("cut")), 4, "a part of it is missing");
    for (String key : List.of(shell("cat ci"), shell("base64 -w0 ci"))) {
      CliRun run = importing(genuine, "--sign", key);
      assertEnded(run, 2, "must not be an argument");
      assertThat(run.err() + run.out()).doesNotContain(key.substring(40, 60));
    }
  }

  @Test
  void aVersionWithoutATrustedSignatureIsRefused() {
    importing(genuine);
    signed(backdoor, "thief");

    assertRefused(trusting("golden:1"), "has signed golden:1: it is unsigned");
    assertRefused(trusting("golden"), "has signed golden:2: it is signed only by SHA256:");
    assertEnded(
        run(
            "disk create golden -r a --plain -o %s --trust %s"
                .formatted(file("vm.qcow2"), file("ci.pub"))),
        ExitCode.REFUSED.value(),
        "has signed golden:2");
  }

  @Test
  void aKeyWithAPassphraseSignsThroughAnAgentAndSaysSoWithoutOne() throws Exception {
    shell(
        "ssh-agent -a agent >agent.env; . ./agent.env; ssh-add -q ci; ssh-keygen -q -p -N 'a"
            + " secret' -f ci");
    try {
      more.putAll(Map.of("SSH_ASKPASS", "/bin/false", "SSH_ASKPASS_REQUIRE", "force"));
      assertEnded(
          importing(genuine, "--sign", file("ci")),
          ExitCode.REFUSED.value(),
          "add the key to ssh-agent");
      assertThat(imports()).isEmpty();

      more.put("SSH_AUTH_SOCK", file("agent"));
      signed(genuine, "ci");
      signed(backdoor, "ci.pub");

      assertEnded(trusting("golden"), 0, "golden:2 is signed");
    } finally {
      shell(". ./agent.env; ssh-agent -k");
    }
  }

  @Test
  void aKeyWithAPassphraseAsksForIt() throws Exception {
    shell(
        "ssh-keygen -q -p -N secret -f ci; printf '#!/bin/sh\\necho secret\\n' >ask; chmod +x ask");
    more.putAll(Map.of("SSH_ASKPASS", file("ask"), "SSH_ASKPASS_REQUIRE", "force"));

    signed(genuine, "ci");

    assertEnded(trusting("golden"), 0, "is signed");
  }

  @Test
  void aSecondKeySignsOnlyTheVersionsOwnDisk() {
    signed(genuine, "thief");
    String sign = "image sign golden:1 %s --sign " + file("ci");

    assertEnded(
        run(sign.formatted(backdoor)), ExitCode.REFUSED.value(), "backdoor.raw is not golden:1");
    assertEnded(
        run("image sign golden:1 " + file("ci")), 2, "must be the disk that you have built");
    assertThat(run(sign.formatted(genuine)).out())
        .startsWith("signed alice/golden:1 (BIOS, x86_64, Others Linux) with SHA256:");
    assertEnded(trusting("golden"), 0, "golden:1 is signed by ci@build");
    assertThat(imports()).hasSize(1);
  }

  @Test
  void anImportSignsAgainIfAnotherOneTakesItsNumber() {
    proxy.before(
        IMPORTS,
        number -> {
          if (number == 1) {
            importing(backdoor);
          }
        });

    assertThat(signed(genuine, "ci").path("version").asInt()).isEqualTo(2);
    assertEnded(trusting("golden"), 0, "golden:2 is signed");
  }

  @Test
  void theHeadOfficeGetsNoSignatureOfAnotherDigest() {
    proxy.alter(
        IMPORTS + "/check",
        answer -> answer.withObject("/toSign/build").put("digest", "sl1-" + "0".repeat(64)));
    proxy.alter(
        IMPORTS + "/check",
        answer -> {
          if (!answer.path("toSign").has("owner")) {
            answer.remove("toSign");
          }
        });

    assertEnded(
        importing(genuine, "--sign", file("ci")),
        ExitCode.REFUSED.value(),
        "another build than yours");
    assertThat(proxy.bodies(IMPORTS)).isEmpty();
  }

  /** The head office describes the backdoor with these fields of the genuine version. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "digest",
        "digest,disks",
        "version,signatures",
        "version,signatures,digest",
        "version,signatures,digest,disks"
      })
  void noLieGivesOtherBytesForADigestOrASignature(String fields) {
    String digest = signed(genuine, "ci").path("digest").asText();
    importing(backdoor);
    JsonNode real = json("image show golden:1");
    ObjectNode forged = (ObjectNode) json("image show golden:2");
    Stream.of(fields.split(",", -1))
        .filter(real::has)
        .forEach(field -> forged.set(field, real.get(field)));
    proxy.alter("GET /v1/lookup", answer -> answer.set("image", forged));

    assertRefused(
        exporting("golden@" + digest, directory.resolve("out.raw")),
        "do not have the digest " + digest);
    assertRefused(trusting("golden"), "");
  }

  @Test
  void anotherSignedImageDoesNotPassForTheOneThatWasAskedFor() {
    signed(genuine, "ci");
    signed(backdoor, "ci");
    json("image import %s --name debug --sign %s".formatted(genuine, file("ci")));

    for (String other : List.of("debug", "golden:1")) {
      proxy.reset();
      JsonNode image = json("image show " + other);
      proxy.alter("GET /v1/lookup", answer -> answer.set("image", image));

      assertRefused(trusting("golden:2"), "the cluster says that \"golden:2\" is " + other);
    }
  }

  /** The head office answers alice's "golden" with that of bob, which has the same signer. */
  private void offerImageOfAnotherAccount() {
    AccessKey own = key;
    key = MemoryCoordinator.BOB;
    signed(backdoor, "ci");
    JsonNode foreign = json("image show golden");
    key = own;
    proxy.alter("GET /v1/lookup", answer -> answer.set("image", foreign));
    proxy.alter("GET /v1/sites", answer -> answer.withObject("/session").put("accountId", "bob"));
  }

  private void useNewKeyOfAlice() {
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode made = json("account key-create alice --allow push");
    key = new AccessKey(made.get("accessKeyId").asText(), made.get("accessKeySecret").asText());
  }

  @Test
  void theHeadOfficeCannotChooseTheAccountOfABareNameEvenAtTheFirstContact() {
    useNewKeyOfAlice();
    offerImageOfAnotherAccount();

    assertRefused(trusting("golden"), "belongs to account bob, but it belongs to alice");
  }

  @Test
  void aKeyOfAnEarlierReleaseKeepsTheAccountThatThisHostSawFirst() {
    more.put("HOME", directory.toString());
    signed(genuine, "ci");
    offerImageOfAnotherAccount();

    assertRefused(
        trusting("golden"),
        "means an image of account alice, but the cluster offers one of account bob");
  }

  @Test
  void aDamagedCacheDoesNotLetTheHeadOfficeChooseTheAccountAgain() throws IOException {
    more.put("HOME", directory.toString());
    signed(genuine, "ci");
    try (Stream<Path> files = Files.walk(directory)) {
      List<Path> caches =
          files.filter(file -> file.toString().matches(".*/sites/.*\\.json")).toList();
      assertThat(caches).isNotEmpty();
      for (Path cache : caches) {
        Files.writeString(cache, "{");
      }
    }
    offerImageOfAnotherAccount();

    assertRefused(trusting("golden"), "belongs to account bob, but it belongs to alice");
  }

  @Test
  void theHeadOfficeGetsNoSignatureForAnotherAccount() {
    useNewKeyOfAlice();
    proxy.alter(
        IMPORTS + "/check",
        answer ->
            answer.optional("toSign").ifPresent(next -> ((ObjectNode) next).put("owner", "bob")));

    assertEnded(
        importing(genuine, "--sign", file("ci")),
        ExitCode.REFUSED.value(),
        "another build than yours");
    assertThat(proxy.bodies(IMPORTS)).isEmpty();
  }

  @Test
  void otherBootFactsBreakTheSignature() {
    signed(genuine, "ci");
    proxy.alter("GET /v1/lookup", answer -> answer.withObject("/image").put("bootMode", "UEFI"));

    assertRefused(trusting("golden"), "a signature that does not fit it");
  }

  @Test
  void aLaterFormOfSignatureIsRefusedWithoutAnAlarm() {
    signed(genuine, "ci");
    proxy.alter(
        "GET /v1/lookup",
        answer ->
            answer
                .withObject("/image/signatures/0")
                .put("text", "sealift/2/image")
                .put("signature", "AAAA"));

    assertRefused(trusting("golden"), "its signature needs a newer Sealift");
  }

  @Test
  void aRuleHoldsBackAnUnsignedVersionAndSaysSo() {
    signed(genuine, "ci");
    assertThat(run("image replicate golden --to a --trust " + file("ci.pub")).out())
        .contains("needs the signature of ci@build");

    assertEnded(
        importing(backdoor, "--wait"),
        1,
        "golden:2 is not released, because no key of its rule has signed it");
    assertThat(run("image list golden").out()).contains("2 (unsigned)", "1 (latest)");
    assertThat(run("status --json").out()).contains("VERSION_UNSIGNED");
    assertThat(run("image show golden").out()).contains("ci@build (SHA256:");
    assertEnded(
        run("image sign golden:2 %s --sign %s".formatted(backdoor, file("thief"))),
        0,
        "this signature releases nothing");
    assertThat(run("image replicate golden --trust " + file("thief.pub")).err())
        .contains("golden:2 becomes the latest version in place of golden:1");
    assertThat(run("image rollback golden").out()).contains("hosts with --trust refuse golden:1");
  }

  @ParameterizedTest
  @CsvSource({
    "ci,is a private key",
    "genuine.raw,is not a list",
    "odd,line 2 of",
    "absent,no such file",
    "empty,is not a list of public SSH keys"
  })
  void aFileWithoutPublicKeysTrustsNobody(String name, String reason) throws Exception {
    shell("echo '# nobody' >empty; (cat ci.pub; echo ssh-ed25519) >odd");

    assertEnded(
        exporting("golden", directory.resolve("out.raw"), "--trust", file(name)), 2, reason);
    assertThat(proxy.seen).isEmpty();
  }

  @Test
  void bootFactsThatDifferFromTheLatestVersionMustBeTyped() {
    signed(backdoor, "ci");
    json("image replicate golden --to a --trust " + file("ci.pub"));
    importing(genuine, "--platform", "Windows");
    String sign = "image sign golden:2 %s --sign %s".formatted(genuine, file("ci"));

    assertEnded(
        run(sign), ExitCode.REFUSED.value(), "golden:2 is for BIOS, x86_64, Windows, and not for");
    assertEnded(run(sign + " --platform windows"), 0, "");
  }

  @Test
  void theHeadOfficeCollectsNoSignatureOfAnEarlierNumber() {
    signed(backdoor, "ci");
    AtomicInteger number = new AtomicInteger(9);
    proxy.reset();
    proxy.alter(
        IMPORTS + "/check",
        answer -> {
          if (answer.has("toSign")) {
            answer.withObject("/toSign").put("version", number.getAndDecrement());
          }
        });

    assertEnded(
        run("image import %s --name golden --sign %s".formatted(genuine, file("ci"))),
        1,
        "signed alice/golden:9");
    assertThat(proxy.bodies(IMPORTS)).hasSize(1);
  }
}
