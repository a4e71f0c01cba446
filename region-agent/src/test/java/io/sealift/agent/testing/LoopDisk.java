package io.sealift.agent.testing;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real file system in a loop file. The test is skipped without the right to mount it. */
public record LoopDisk(Path root) implements AutoCloseable {
  /**
   * Mounts a new file system. Its file is beside the mount point.
   *
   * @param type {@code ext4}, {@code xfs}, or {@code exfat}, which has no hard links
   */
  public static LoopDisk mount(String type, Path root) throws IOException {
    requirePrograms("mkfs." + type);
    String options = "-o loop";
    if (type.equals("exfat")) {
      // Not every kernel has exFAT. It has no modes either, and a key ring must be private.
      requirePrograms("mount.exfat-fuse");
      options = "-t exfat-fuse -o loop,umask=077";
    }
    LoopDisk disk = new LoopDisk(Files.createDirectories(root));
    assertThat(disk.run("truncate -s 512M $0.img && mkfs.%s $0.img".formatted(type))).isTrue();
    assumeMachine(
        disk.run("mount %s $0.img $0".formatted(options)), "needs the right to mount " + type);
    return disk;
  }

  private boolean run(String command) throws IOException {
    return new ProcessBuilder("sh", "-c", command, root.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start()
            .onExit()
            .join()
            .exitValue()
        == 0;
  }

  @Override
  public void close() throws IOException {
    assertThat(run("umount -l $0")).isTrue();
  }
}
