package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import io.sealift.client.disk.NbdSourceDisk;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code image import} from the servers {@code qemu-nbd} and {@code nbdkit}. */
@Tag("gate")
class NbdImportTest extends WithTransfers {
  private static final String QEMU =
      "qemu-nbd --fork --pid-file $PWD/pid -k $PWD/s -t -e 4 -x vda ";
  private static final String NBDKIT = "nbdkit -P pid -U s -r ";
  private Path disk;
  private String url;

  @BeforeEach
  void createDisk() throws IOException {
    disk = disk("disk", 1 << 20, 0, 5, 15);
    url = "nbd+unix:///vda?socket=" + directory.resolve("s");
  }

  @AfterEach
  void stopServer() throws Exception {
    // nbdkit writes the file after it has left the foreground.
    shell(
        "if [ -S s ]; then until [ -s pid ]; do sleep .01; done; kill -9 $(cat pid); rm s pid; fi");
  }

  private void serve(String line) throws Exception {
    stopServer();
    shell("%s >log 2>&1 || { s=$?; cat log; exit $s; }".formatted(line));
  }

  private CliRun importing(String... more) {
    return CliRun.of(
        environment(), concat(new String[] {"image", "import", url, "--name=web"}, more));
  }

  private void assertImported(int number) throws IOException {
    assertThat(stored("web:1", number)).isEqualTo(Files.readAllBytes(disk));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "qemu-img convert -O qcow2 disk q && " + QEMU + "-r q",
        "truncate -s -77 disk && " + NBDKIT + "--no-sr file disk"
      })
  void exportsBecomeTheDisksOfAnImage(String server) throws Exception {
    serve(server);
    assertEnded(importing("--data-disk", url), 0, "Imported as web");
    assertImported(0);
    assertImported(1);
  }

  @Test
  void holesAreNotRead() throws Exception {
    serve(NBDKIT + "--filter=log file disk logfile=$PWD/reads");
    assertEnded(importing(), 0, "sent 192.0 KiB");
    assertThat(shell("grep ' Read ' reads"))
        .contains("offset=0x50000 ")
        .doesNotContain("offset=0x40000 ");
  }

  @Test
  void anExportThatIsNoRawSnapshotIsRefused() throws Exception {
    assertEnded(importing(), 1, "check the socket");
    serve(QEMU + "-f raw disk");
    assertEnded(importing(), 4, "the export is writable");
    serve("qemu-img convert -O qcow2 disk q && " + QEMU + "-r -f raw q");
    assertEnded(importing(), 4, "it looks like qcow2");
    url = url.replace("vda", "vdb");
    assertEnded(importing(), 1, "export 'vdb' not present");
    assertThat(imports()).isEmpty();
  }

  @Test
  void wrongUsageIsNamed() {
    assertEnded(importing("--format=qcow2"), 2, "must be raw");
    assertEnded(importing("--checksum=SUMS"), 2, "not for an NBD export");
    assertEnded(
        importing("--data-disk=nbd://host/vda"), 2, "must be nbd+unix:///EXPORT?socket=PATH");
    assertEnded(run("image import " + url), 2, "--name: is needed");
  }

  @Test
  void anImportNeverChangesToTheNextJobAtTheSameSocket() throws Exception {
    serve(NBDKIT + "file disk");
    agent.fault =
        request -> {
          if (request == 2) {
            assertThatCode(() -> serve(NBDKIT + "file disk")).doesNotThrowAnyException();
          }
          return 0;
        };
    assertEnded(importing(), 1, "the connection was closed; the import");
    assertThat(imports()).containsExactly("CANCELLED");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anImportContinuesOnlyWithTheSameBytes(boolean changed) throws Exception {
    serve(NBDKIT + "file disk");
    interruptAt(3);
    CliRun first = importing("--connections=1");
    var _ = Thread.interrupted();
    assertThat(first.err()).contains("to continue", url);
    agent.fault = request -> 0;
    if (changed) {
      change(disk, 0);
      assertEnded(importing(), 0, "Imported as web:2");
      assertThat(stored("web:2", 0)).isEqualTo(Files.readAllBytes(disk));
      assertThat(imports()).containsExactly("SUCCEEDED", "RUNNING");
    } else {
      assertEnded(importing(), 0, "Imported as web");
      assertImported(0);
    }
  }

  /** A transfer that fails interrupts its other readers, and the import may then try again. */
  @Test
  void anInterruptedReaderLeavesTheConnectionUsable() throws Exception {
    serve(NBDKIT + "file disk");
    byte[] bytes = new byte[1 << 20];
    try (NbdSourceDisk export = new NbdSourceDisk(NbdAddress.parse(url))) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> export.read(0, bytes, 0, 1)).isInstanceOf(FailureException.class);
      assertThat(Thread.interrupted()).isTrue();
      export.read(0, bytes, 0, 7);
      export.read(7, bytes, 7, bytes.length - 7);
    }
    assertThat(disk).hasBinaryContent(bytes);
  }
}
