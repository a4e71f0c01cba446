package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Signals end commands in separate processes: no file and no child process is left. */
@EnabledOnOs(OS.LINUX)
@Tag("gate")
class StoppedCommandTest extends WithTransfers {
  @ParameterizedTest
  @CsvSource({"INT, 130", "TERM, 143", "HUP, 129", "KILL, 137"})
  void aConversionEndsWithItsCommandAndLeavesNoFile(String signal, int exitCode) throws Exception {
    Path programs = Files.createDirectory(directory.resolve("bin"));
    Path pid = directory.resolve("pid");
    // Opens the file that it is to write, and never ends.
    Path program =
        Files.writeString(
            programs.resolve("qemu-img"),
            """
            #!/bin/sh
            for target; do :; done
            echo data >>"$target"
            echo $$ >%1$s.new
            mv %1$s.new %1$s
            exec sleep 600
            """
                .formatted(pid));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path temporary = Files.createDirectory(directory.resolve("temporary"));
    Path disk = Files.write(directory.resolve("disk.vhd"), emptyVhd());

    Process command =
        start(
            "PATH=" + programs + ":" + System.getenv("PATH"),
            "image",
            "import",
            "--region",
            "a",
            "--name",
            "golden",
            "--format",
            "vhd",
            "--no-sandbox",
            "--temp-dir",
            temporary.toString(),
            disk.toString());
    while (!Files.exists(pid)) {
      assertThat(command.waitFor(20, TimeUnit.MILLISECONDS)).as("the command ended").isFalse();
    }
    ProcessHandle converter =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    signal(command, signal);

    assertThat(command.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(command.exitValue()).isEqualTo(exitCode);
    assertThat(converter.onExit().get(1, TimeUnit.MINUTES).isAlive()).isFalse();
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void aFileThatCannotBeWrittenEndsAnExportAtOnceByItsName() throws Exception {
    importing(disk("disk.raw", 16 << 20, 0));
    Path output = directory.resolve("out.raw");

    // The process may write no file of more than 8 MiB, which is enough for its native code.
    Process command =
        start(
            "prlimit --fsize=8388608",
            "image",
            "export",
            "golden:1",
            "--region",
            "a",
            "--output",
            output.toString());

    String said = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(command.waitFor()).isEqualTo(1);
    assertThat(said.strip())
        .contains("sealift: cannot write %s.part: File too large; needs up to".formatted(output))
        .contains("16.0 MiB more")
        .endsWith("free; a .qcow2 file needs about 64.0 KiB");
  }

  private Process start(String environment, String... arguments) throws IOException {
    return process(environment, arguments).redirectErrorStream(true).start();
  }

  private static void signal(Process process, String name) throws Exception {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
    assertThat(kill.waitFor()).isZero();
  }

  /** A dynamic VHD of 1 MiB of zeros: footer, header, block table, footer. */
  private static byte[] emptyVhd() {
    ByteBuffer footer = ByteBuffer.allocate(512);
    footer.put(0, "conectix".getBytes(StandardCharsets.US_ASCII));
    footer.putInt(12, 0x0001_0000).putLong(16, 512).putLong(48, 1 << 20).putInt(60, 3);
    footer.putInt(64, checksum(footer.array()));
    ByteBuffer header = ByteBuffer.allocate(1024);
    header.put(0, "cxsparse".getBytes(StandardCharsets.US_ASCII));
    header.putLong(16, 1536).putInt(28, 1).putInt(32, 2 << 20);
    header.putInt(36, checksum(header.array()));
    ByteBuffer file = ByteBuffer.allocate(2560);
    file.put(0, footer.array()).put(512, header.array()).putInt(1536, -1);
    return file.put(2048, footer.array()).array();
  }

  private static int checksum(byte[] bytes) {
    int sum = 0;
    for (byte next : bytes) {
      sum += Byte.toUnsignedInt(next);
    }
    return ~sum;
  }
}
