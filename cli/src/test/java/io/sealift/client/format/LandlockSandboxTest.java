package io.sealift.client.format;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithTransfers;
import io.sealift.runtime.file.TemporaryFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sandbox for machines that forbid namespaces, with the real kernel. */
@Tag("gate")
class LandlockSandboxTest extends WithTransfers {
  /** Runs its other arguments while the system calls in the first one fail, as in Docker. */
  private static final String FORBID =
      """
      import ctypes, os, platform, struct, sys
      arm = platform.machine() == 'aarch64'
      def op(code, yes, no, value): return struct.pack('HBBI', code, yes, no, value)
      def fail(call, errno): return op(0x15, 0, 1, call) + op(6, 0, 0, 0x50000 | errno)
      code = op(0x20, 0, 0, 0) + fail(97 if arm else 272, 1) + fail(435, 38)  # unshare, clone3
      if 'landlock' in sys.argv[1]: code += fail(444, 38)
      code += op(0x15, 0, 3, 220 if arm else 56) + op(0x20, 0, 0, 16)  # clone with CLONE_NEW*
      code += op(0x45, 0, 1, 0x7e020000) + op(6, 0, 0, 0x50001) + op(6, 0, 0, 0x7fff0000)
      buffer = ctypes.create_string_buffer(code)
      prctl = ctypes.CDLL(None).prctl
      assert prctl(38, 1, 0, 0, 0) == 0
      assert prctl(22, 2, struct.pack('HP', len(code) // 8, ctypes.addressof(buffer))) == 0
      os.execvp(sys.argv[2], sys.argv[2:])
      """;

  /** Stands for a defect in a parser, and prints each action that succeeds. */
  private static final String ACTIONS =
      """
      import fcntl, os, resource, socket, sys
      directory, other = sys.argv[1], int(sys.argv[2])
      for action in '''
      open('/dev/fd/0').read()
      open('/dev/fd/1', 'a')
      open(directory + '/secret').read()
      open(directory + '/secret', 'a')
      open(directory + '/new', 'x')
      open('/dev/fd/0', 'r+')
      open(f'/proc/{other}/environ').read()
      os.open('/dev/fd/0', os.O_RDONLY | os.O_TRUNC)
      os.listdir(directory)
      os.truncate(directory + '/secret', 0)
      os.chmod(directory + '/secret', 0o666)
      os.fchmod(0, 0o666)
      os.utime(directory + '/secret')
      os.setxattr(0, 'user.a', b'')
      os.unlink(directory + '/secret')
      os.rename(directory + '/secret', directory + '/new')
      socket.socket(socket.AF_INET)
      socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
      socket.socket(socket.AF_UNIX)
      os.kill(other, 0)
      os.pidfd_open(other)
      fcntl.fcntl(0, fcntl.F_SETOWN, other)
      resource.prlimit(other, resource.RLIMIT_CORE)
      resource.setrlimit(resource.RLIMIT_FSIZE, (-1, -1))
      os.lseek(0, 0, os.SEEK_HOLE)
      os.fork() or os._exit(0)
      '''.strip().splitlines():
          try:
              eval(action)
              print(action)
          except (OSError, ValueError):
              pass
      """;

  @BeforeEach
  void needsLandlock() throws Exception {
    requirePrograms("python3", "qemu-img", "prlimit");
    assumeMachine(
        !shell("python3 -c 'import ctypes; print(ctypes.CDLL(None).syscall(444, 0, 0, 1))'")
            .equals("-1"),
        "needs Landlock");
    Files.writeString(directory.resolve("forbid.py"), FORBID);
  }

  @Test
  void aProgramOnlyReadsItsInputAndWritesItsOutput() throws Exception {
    Path input = Files.writeString(directory.resolve("input"), "input");
    Files.writeString(directory.resolve("secret"), "secret");
    Process other = new ProcessBuilder("cat").start();
    try (Sandbox sandbox = Sandbox.withLandlock(input);
        TemporaryFile output = TemporaryFile.create(directory)) {
      List<String> command =
          List.of(
              "/usr/bin/python3", "-c", ACTIONS, directory.toString(), Long.toString(other.pid()));

      Process program = sandbox.start(command, output.path(), 4L << 30, 1 << 20);

      assertThat(program.errorReader().readAllAsString()).isEmpty();
      assertThat(program.waitFor()).isZero();
      assertThat(Files.readAllLines(output.path()))
          .containsExactly("open('/dev/fd/0').read()", "open('/dev/fd/1', 'a')");
    } finally {
      other.destroy();
    }
  }

  private String importWithout(String forbidden, int exitCode, String... arguments)
      throws Exception {
    Process command =
        process(
                "python3 forbid.py " + forbidden,
                concat(new String[] {"image", "import", "--region=a", "--name=web"}, arguments))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = command.inputReader().readAllAsString();
    assertThat(command.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  @Test
  void everyFormatIsConvertedWithoutNamespaces() throws Exception {
    Path raw = disk("d.raw", 2 << 20, 0, 5);
    shell(
        """
        ! python3 forbid.py namespaces bwrap --unshare-all --ro-bind / / true &&
        qemu-img convert -O vmdk -o subformat=streamOptimized d.raw d.vmdk &&
        qemu-img convert -O vpc -o force_size=on d.raw d.vhd &&
        qemu-img convert -O vhdx -o block_size=1M d.raw d.vhdx &&
        qemu-img convert -O vdi d.raw d.vdi && gzip d.vdi
        """);

    String output =
        importWithout(
            "namespaces",
            0,
            "d.vmdk",
            "--data-disk=d.vhd",
            "--data-disk=d.vhdx",
            "--data-disk=d.vdi.gz");

    assertThat(output).doesNotContain("sandbox");
    for (int disk = 0; disk < 4; disk++) {
      assertThat(raw).hasBinaryContent(stored("web", disk));
    }
  }

  @Test
  void aDeviceAndAPrivateFileOfAnotherUserAreConvertedWithoutNamespaces() throws Exception {
    assumeMachine(Files.isWritable(Path.of("/dev/loop-control")), "needs loop devices");
    Path raw = disk("d.raw", 2 << 20, 0, 5);
    String device =
        shell(
            "qemu-img convert -O vdi d.raw d.vdi && cp d.vdi e.vdi && chown 64055 d.vdi && chmod"
                + " 600 d.vdi && losetup -f --show e.vdi");
    try {
      importWithout("namespaces", 0, device, "--format=vdi", "--data-disk=d.vdi");
    } finally {
      shell("losetup -d " + device);
    }

    assertThat(raw).hasBinaryContent(stored("web", 0)).hasBinaryContent(stored("web", 1));
  }

  @Test
  void withoutAnySandboxTheImportIsRefusedAndNamesTheOption() throws Exception {
    Path raw = disk("d.raw", 2 << 20, 0, 5);
    shell("qemu-img convert -O vmdk d.raw d.vmdk");

    assertThat(importWithout("namespaces,landlock", 4, "d.vmdk")).contains("add --no-sandbox");
    assertThat(imports()).isEmpty();

    importWithout("namespaces,landlock", 0, "d.vmdk", "--no-sandbox");
    assertThat(raw).hasBinaryContent(stored("web", 0));
  }
}
