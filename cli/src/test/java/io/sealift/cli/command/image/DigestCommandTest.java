package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.ApiProxy;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code image digest}, and what an import does with the digest. */
class DigestCommandTest extends WithTransfers {
  /** Runs without any cluster in its environment. */
  private static String digest(String... arguments) {
    CliRun run = CliRun.of(Map.of(), concat(new String[] {"image", "digest"}, arguments));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out().split(" ", 2)[0];
  }

  @Test
  void theDigestOfTheFilesIsThatOfTheirImage() throws IOException {
    Path system = disk("system.raw", 1_000_000, 0, 3, 9);
    String data = disk("data.raw", 300_001, 2).toString();

    String digest = digest(system.toString(), "--data-disk", data);

    assertThat(digest)
        .matches("sl1-[0-9a-f]{64}")
        .isNotEqualTo(digest(data, "--data-disk", system.toString()));
    assertThat(importing(system, "--data-disk", data).json().path("digest").asText())
        .isEqualTo(digest);
    assertThat(run("image show golden").out()).contains(digest);
    JsonNode local = json("image digest %s --data-disk %s".formatted(system, data));
    JsonNode stored = json("image show golden");
    assertThat(local.findValuesAsText("digest"))
        .hasSize(3)
        .containsExactlyInAnyOrderElementsOf(stored.findValuesAsText("digest"));
    assertThat(run("snapshot show " + stored.at("/disks/1/snapshotId").asText()).out())
        .contains(local.at("/disks/1/digest").asText());
  }

  @Test
  void onlyTheBytesOfTheDiskCount() throws Exception {
    Path raw = disk("system.raw", 1 << 20, 0, 3, 9);
    String digest = digest(raw.toString());
    Files.write(directory.resolve("full.raw"), Files.readAllBytes(raw));
    shell("qemu-img convert -c -f raw -O qcow2 system.raw system.qcow2 && gzip -k system.raw");

    assertThat(
            Stream.of("full.raw", "system.qcow2", "system.raw.gz")
                .map(name -> digest(directory.resolve(name).toString())))
        .containsOnly(digest);
    change(raw, 15);
    assertThat(digest(raw.toString())).isNotEqualTo(digest);
  }

  @Test
  void standardInputHasTheDigestOfItsFile() throws IOException {
    String text = "a disk, ".repeat(BLOCK);
    Path file = Files.writeString(directory.resolve("text.raw"), text);

    assertThat(CliRun.withInput(Map.of(), text, "image", "digest", "-").out().strip())
        .isEqualTo(digest(file.toString()) + "  -");
  }

  @Test
  void anImportThatIsUpToDateNeedsNoAgent() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 5);
    JsonNode first = importing(system).json();
    agent.close();
    proxy.reset();

    JsonNode again = importing(system).json();

    assertThat(again.path("upToDate").asBoolean()).isTrue();
    assertThat(List.of(again.get("imageId"), again.get("digest")))
        .containsExactly(first.get("imageId"), first.get("digest"));
    assertThat(proxy.seen)
        .filteredOn(request -> request.method().equals("POST"))
        .extracting(ApiProxy.Request::target)
        .containsExactly("/v1/imports/check", "/v1/imports");
  }

  @Test
  void aBadNameIsRefusedBeforeTheFileIsRead() throws IOException {
    CliRun refused = run("image import --region a --name acs:x " + disk("system.raw", 1 << 20, 0));

    assertEnded(refused, 4, "must not start with 'acs:'");
    assertThat(proxy.bodies("POST /v1/imports/check"))
        .singleElement()
        .satisfies(request -> assertThat(request.get("disks")).isEmpty());
  }

  @Test
  void theSameBytesForAnotherMachineAreANewVersion() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0);
    importing(system, "--boot-mode", "bios");

    assertThat(importing(system, "--boot-mode", "uefi").json().path("version").asInt())
        .isEqualTo(2);
  }

  @Test
  void aWithdrawnBuildIsRefused() throws IOException {
    importing(disk("good.raw", 1 << 20, 0));
    Path bad = disk("bad.raw", 1 << 20, 1);
    importing(bad);
    json("image withdraw golden:2");

    assertEnded(importing(bad), 4, "sealift image release golden:2");
    assertThat(imports()).hasSize(2);
    assertThat(leftOf(bad)).isEmpty();
  }

  @Test
  void anImportThatWasWithdrawnMeanwhileSaysSo() throws IOException {
    Path bad = disk("bad.raw", 1 << 20, 1);
    interruptAt(1);
    importing(bad);
    agent.fault = n -> 0;
    json("image withdraw golden:1");
    assertThat(run("image release golden:1").out()).contains("golden:1 is no longer withdrawn");
    json("image withdraw golden:1");

    assertEnded(importing(bad), 4, "sealift image release golden:1");
  }

  @Test
  void aCancelledImportStaysWithdrawnUntilItsRelease() throws IOException {
    Path bad = disk("bad.raw", 1 << 20, 1);
    interruptAt(1);
    importing(bad);
    agent.fault = n -> 0;
    json("image withdraw golden:1");
    cancelImport();

    assertEnded(importing(bad), 4, "sealift image release golden:1");
    assertThat(run("image release golden:1").out()).contains("may be imported again");
    assertThat(importing(bad).json().path("version").asInt()).isEqualTo(2);
  }

  @Test
  void aWithdrawalNamesTheEqualVersions() throws IOException {
    Path bad = disk("bad.raw", 1 << 20, 1);
    importing(bad);
    importing(disk("good.raw", 1 << 20, 0));
    importing(bad);

    assertEnded(
        run("image rollback golden:3"),
        0,
        "golden:1 and golden:3 are the same build, so both are withdrawn");
  }

  @Test
  void aChangeThatKeepsTheFilesTimeEndsTheImport() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 5);
    FileTime time = Files.getLastModifiedTime(system);
    proxy.before(
        "POST /v1/imports",
        number ->
            assertThatCode(
                    () -> {
                      change(system, 5);
                      Files.setLastModifiedTime(system, time);
                    })
                .doesNotThrowAnyException());

    assertEnded(
        importing(system), 1, "system.raw changed during the import; the import was cancelled");
  }
}
