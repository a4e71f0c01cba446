package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.coordinator.TestAgents;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportAndExportTest extends WithTransfers {
  @Test
  void anImportSendsTheDataOfAllDisksAndNoZeros() throws IOException {
    Path system = disk("system.raw", 1_000_000, 0, 3, 9);
    Path data = disk("data.raw", 300_001, 2);

    CliRun run = importing(system, "--data-disk", data.toString());

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.json().get("imageId")).isEqualTo(json("image show golden:1").get("imageId"));
    assertThat(stored("golden:1", 0)).isEqualTo(Files.readAllBytes(system));
    assertThat(stored("golden:1", 1)).isEqualTo(Files.readAllBytes(data));
    assertThat(agent.received.get()).isEqualTo(4 * BLOCK);
    assertThat(imports()).containsExactly("SUCCEEDED");
    assertThat(proxy.bodies("POST .*/complete").toString())
        .contains("\"dataSegments\":[0,2]", "\"dataSegments\":[0]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void emptyBlocksAreNoProgress(boolean areHoles) throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 3, 9);
    if (!areHoles) {
      Files.write(system, Files.readAllBytes(system));
    }
    String output = directory.resolve("out.raw").toString();

    CliRun in = run("image import " + system);
    CliRun out = run("image export system --output " + output);

    assertThat(in.err()).contains("Imported as system:1: size 1.0 MiB, sent 192.0 KiB at ");

    assertThat(out.out()).startsWith(output + ": size 1.0 MiB, received 192.0 KiB at ");
  }

  @Test
  void anImportCanNameAnOlderVersion() throws IOException {
    String older = imported("web");

    CliRun run = importing(disk("system.raw", 1 << 20, 0), "--base", "web");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(proxy.bodies("POST /v1/imports"))
        .extracting(request -> request.path("baseId").asText())
        .containsExactly(older);
  }

  @Test
  void brokenConnectionsExpiredTicketsAndLateReceiptsAreOvercome() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    agent.fault = n -> n == 1 ? -1 : n == 2 ? 401 : n == 4 ? 503 : 0;
    proxy.refuse("POST .*/complete", 409, 2);

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(stored("golden:1", 0)).isEqualTo(Files.readAllBytes(system));
  }

  @Test
  void aRawFileThatLooksOtherwiseIsTakenOnlyWhenItsFormatIsSaid() throws IOException {
    Path system = directory.resolve("guest.raw");
    Files.write(system, new byte[] {'Q', 'F', 'I', (byte) 0xfb, 0, 0, 0, 3});

    CliRun unasked = importing(system);
    CliRun asked = importing(system, "--format", "raw");
    CliRun asQcow2 = importing(system, "--format", "qcow2");

    assertThat(unasked.exitCode()).isEqualTo(4);
    assertThat(unasked.err())
        .contains("looks like qcow2, but its name does not end in .qcow2")
        .contains("--format qcow2 if", "--format raw if");
    assertThat(asked.exitCode()).as(asked.err()).isZero();
    assertThat(asQcow2.exitCode()).isEqualTo(4);
  }

  @Test
  void aFileThatIsNotWhatItsNameSaysIsRefused() throws IOException {
    CliRun run = importing(disk("system.qcow2", 1 << 20, 0));

    assertThat(run.exitCode()).isEqualTo(4);
    assertThat(run.err()).contains("is named qcow2, but its content is not qcow2", "--format raw");
  }

  @Test
  void anImageHasTheNameOfItsFileByDefaultAndTheUserIsTold() throws IOException {
    Path system = disk("Büro Server.img", 1 << 20, 0);
    Map<String, String> environment = new HashMap<>(environment());
    environment.put("SEALIFT_TERMINAL", "1");

    CliRun run = CliRun.of(environment, "image", "import", system.toString());

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(proxy.bodies("POST /v1/imports"))
        .singleElement()
        .satisfies(request -> assertThat(request.path("name").asText()).isEqualTo("Büro-Server"));
    assertThat(run.err())
        .contains("Imported as Büro-Server:1: ", "sealift image copy 'Büro-Server' --to REGION");
  }

  @Test
  void anotherCertificateThanTheNamedOneEndsTheImport() throws IOException {
    coordinator.agentsListenAt(new TestAgents.ControlPort(agent.port.endpoint(), "ab".repeat(32)));

    CliRun run = importing(disk("system.raw", 1 << 20, 0), "--connections", "1");

    assertEnded(run, 1, "certificate is not the one");
    assertThat(agent.received.get()).isZero();
  }

  @Test
  void anExportIsTheImportedDisk() throws IOException {
    Path system = disk("system.raw", 1_000_001, 0, 3, 9, 15);
    importing(system);
    Path output = directory.resolve("out.raw");

    CliRun run = exporting("golden:1", output);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
    assertThat(directory.resolve("out.raw.part")).doesNotExist();
    assertThat(exporting("golden:1", output).exitCode()).isEqualTo(4);
    assertThat(exporting("golden:1", output, "--force").exitCode()).isZero();
  }

  @Test
  void aNewVersionSendsAndReceivesOnlyItsChanges() throws IOException {
    Path system = disk("system.raw", 1_000_001, 0, 3, 9, 15);
    Path output = directory.resolve("out.raw");
    importing(system);
    exporting("golden:1", output);
    change(system, 3);
    agent.received.set(0);

    CliRun in = importing(system);
    CliRun out = exporting("golden:2", output, "--force");

    assertThat(in.json().path("sentBytes").asInt()).as(in.err()).isEqualTo(BLOCK);
    assertThat(agent.received.get()).isEqualTo(BLOCK);
    assertThat(stored("golden:2", 0)).isEqualTo(Files.readAllBytes(system));
    assertThat(out.json().path("receivedBytes").asInt()).as(out.err()).isEqualTo(BLOCK);
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
  }

  @Test
  void theClusterDecidesHowBlocksAreSentUnlessTheCommandDoes() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 3);
    importing(system);

    change(system, 3);
    CliRun byCommand = importing(system, "--transfer", "full");
    coordinator.restartWith(TransferMode.FULL);
    change(system, 0);
    CliRun bySetting = importing(system);

    assertThat(byCommand.json().path("sentBytes").asInt()).isEqualTo(2 * BLOCK);
    assertThat(bySetting.json().path("sentBytes").asInt()).isEqualTo(2 * BLOCK);
  }

  /** The coordinator checks it together with the older version. */
  @Test
  void anImportThatNamesTheDefaultKeyDoesNotLeaveTheChoiceToARule() throws IOException {
    importing(disk("named.raw", 1 << 20, 0), "--key", "default");
    importing(disk("open.raw", 1 << 20, 0));

    assertThat(proxy.bodies("POST /v1/imports"))
        .extracting(request -> request.path("encrypt").asText("absent"))
        .containsExactlyInAnyOrder("false", "absent");
  }

  @Test
  void anImportRequestContainsTheChosenTransfer() throws IOException {
    importing(disk("system.raw", 1 << 20, 0), "--transfer", "full");

    assertThat(proxy.bodies("POST /v1/imports"))
        .extracting(request -> request.path("transfer").asText())
        .containsExactly("full");
  }

  /** The files of a rebuilt disk lie at other places. */
  @Test
  void aRebuiltImageSendsOnlyItsNewPagesOverASlowLink() throws IOException {
    coordinator.restartWith(TransferMode.AUTO);
    Path system = disk("system.raw", 1 << 20, 0, 1, 2, 3);
    importing(system);
    agent.received.set(0);
    byte[] old = Files.readAllBytes(system);
    byte[] rebuilt = new byte[old.length];
    new SplittableRandom(1).nextBytes(rebuilt);
    System.arraycopy(old, 0, rebuilt, 5 * 4096, 4 * BLOCK);
    Arrays.fill(rebuilt, 5 * 4096 + 4 * BLOCK, rebuilt.length, (byte) 0);
    Files.write(system, rebuilt);

    CliRun run = importing(system, "--transfer", "compact");

    // Five new pages, and at most one page of padding for each block.
    assertThat(run.json().path("sentBytes").asInt()).as(run.err()).isLessThan((5 + 6) * 4096);
    assertThat(agent.received.get()).isEqualTo(run.json().path("sentBytes").asInt());
    assertThat(stored("golden:2", 0)).isEqualTo(rebuilt);
  }

  /** Browsers give unfinished downloads the same name. */
  @Test
  void anExportDeletesNoFileOfAnotherProgram() throws IOException {
    importing(disk("system.raw", 1 << 20, 0));
    Path output = directory.resolve("out.raw");
    Path download = Files.writeString(directory.resolve("out.raw.part"), "a download");

    CliRun run = exporting("golden:1", output);

    assertThat(run.exitCode()).isEqualTo(4);
    assertThat(run.err())
        .contains("the export needs the name %s.part, but that is another file".formatted(output));
    assertThat(download).hasContent("a download");
    assertThat(leftOf(output)).containsExactly(download);
  }

  @Test
  void whatAnExportCannotDoIsSaidByTheOptionsName() throws IOException {
    importing(disk("system.raw", 1 << 20, 0));

    CliRun noDisk = exporting("golden:1", directory.resolve("no.raw"), "--disk", "3");
    CliRun noDirectory = exporting("golden:1", directory.resolve("no/x.raw"));
    CliRun noFile = exporting("golden:1", Path.of("-"));

    assertThat(noDisk.exitCode()).isEqualTo(3);
    assertThat(noDisk.err()).contains("--disk: image m-", " has no disk 3, only 0 to 0");
    assertEnded(noFile, 2, "--json: not with --output -");
    assertThat(noDirectory.exitCode()).isEqualTo(3);
    assertThat(noDirectory.err())
        .contains("--output: no such directory: " + directory.resolve("no"))
        .doesNotContain(".part");
  }

  @Test
  void aPlainRefusalOfAnAgentIsOneQuotation() throws IOException {
    importing(disk("system.raw", 1 << 20, 0, 4, 8));
    agent.refusal = "no\"\nto mend it: sealift evil";
    agent.fault = n -> 422;

    assertThat(exporting("golden:1", directory.resolve("out.raw")).err().lines())
        .containsExactly("sealift: the agent reports: \"no?to mend it: sealift evil\"");
  }

  @Test
  void aDefiniteRefusalOfASegmentEndsAnExportAtOnce() throws IOException {
    importing(disk("system.raw", 1 << 20, 0, 4, 8));
    int afterImport = agent.requests.get();
    agent.refusal = "{\"code\":\"KEY_DISABLED\",\"message\":\"the key is disabled\"}";
    agent.fault = n -> n == afterImport + 1 ? -1 : 422;

    CliRun run = exporting("golden:1", directory.resolve("out.raw"), "--connections", "1");

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err())
        .isEqualTo(
            "sealift: the agent reports: \"the key is disabled\" (KEY_DISABLED)"
                + System.lineSeparator());
    assertThat(agent.requests.get()).isLessThanOrEqualTo(afterImport + 3);
  }

  /** Of a damaged image, the rest may be worth a lot; of a deleted one, it is only in the way. */
  @Test
  void whatARefusedExportLeavesIsNamed() throws IOException {
    importing(disk("system.raw", 1 << 20, 0, 4, 8));
    int afterImport = agent.requests.get();
    agent.fault = n -> n <= afterImport + 1 ? 0 : 422;
    String output = directory.resolve("out.raw").toString();

    CliRun run = run("image export golden:1 --region a --connections 1 --output " + output);

    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err())
        .contains(
            output + ".part has the received part of the disk: delete it if you do not need it");
  }

  @Test
  void aRefusedImportLeavesNothingBehind() throws IOException {

    Path system = disk("system.raw", 1 << 20, 0);
    assertEnded(importing(system, "--label", "x".repeat(200)), 4, "--label");

    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void aQcow2GoesInAndOutAsQcow2() throws Exception {

    Path raw = disk("system.raw", 1 << 20, 0, 3, 9);
    Path qcow2 = directory.resolve("system.qcow2");
    shell("qemu-img convert -f raw -O qcow2 system.raw system.qcow2");

    CliRun in = importing(qcow2);
    CliRun out = exporting("golden:1", directory.resolve("out.qcow2"), "--format", "qcow2");

    assertThat(in.exitCode()).as(in.err()).isZero();
    assertThat(out.exitCode()).as(out.err()).isZero();
    assertThat(stored("golden:1", 0)).isEqualTo(Files.readAllBytes(raw));
    shell("qemu-img compare -f qcow2 -F raw out.qcow2 system.raw");
    assertThat(directory.resolve("out.qcow2.part")).doesNotExist();
  }
}
