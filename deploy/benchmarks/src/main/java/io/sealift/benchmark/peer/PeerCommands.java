package io.sealift.benchmark.peer;

import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.file.Directories;
import io.sealift.site.broker.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * How another program copies an image.
 *
 * @param image its absolute path
 * @param directory for the copy, and for other files that the program needs
 */
record PeerCommands(Peer peer, Path image, Path directory) {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  // The fastest size between 8 KiB and 1 MiB. The default of socat is the slowest.
  private static final String BUFFER = "262144";

  private static final String KEY = "00112233445566778899aabbccddeeff".repeat(2);
  private static final String IV = KEY.substring(0, 32);

  /**
   * Measures one copy. The time ends when the copy is synced, because Sealift syncs its copies,
   * too. In a memory file system, this takes no time.
   */
  Sample measure() throws IOException, InterruptedException {
    prepare();
    Stopwatch watch = Stopwatch.start();
    copy();
    Directories.syncAll(output());
    Sample sample = watch.stop();
    if (Files.isRegularFile(output()) && Files.size(output()) < Files.size(image)) {
      throw new IOException("the copy is shorter than the image");
    }
    Directories.delete(output());
    return sample;
  }

  /** The path of the copy: a file or a directory. */
  private Path output() {
    return directory.resolve("copy");
  }

  /** Creates what the next copy needs. This is not measured. */
  private void prepare() throws IOException, InterruptedException {
    boolean isFirst = Files.notExists(directory);
    Files.createDirectories(directory);
    if (peer == Peer.RESTIC) {
      if (isFirst) {
        restic("from", "init");
        restic("from", "backup", image.toString());
      }
      restic("copy", "init");
    } else if (peer == Peer.CASYNC && isFirst) {
      casync("make", image);
    }
  }

  private void copy() throws IOException, InterruptedException {
    String source = image.toString();
    switch (peer) {
      case CP -> run(Map.of(), "cp", source, output().toString());
      case SOCAT -> stream("FILE:" + source, List.of());
      case OPENSSL ->
          stream(
              "STDIN",
              List.of("openssl", "enc", "-aes-256-ctr", "-K", KEY, "-iv", IV, "-in", source));
      case QEMU_LUKS -> luks(source);
      case QEMU_NBD -> luksFromNbd();
      case RCLONE -> rclone();
      case RESTIC -> restic("copy", "copy", "--from-repo", file("from"));
      case RSYNC -> rsync();
      case CASYNC -> casync("extract", output());
    }
  }

  /**
   * One TCP stream to a file.
   *
   * @param producer writes to the standard input of the sender; may be empty
   */
  private void stream(String from, List<String> producer) throws IOException, InterruptedException {
    int port = FreePort.any();
    String listen = "TCP-LISTEN:%d,bind=127.0.0.1,reuseaddr".formatted(port);
    List<String> sender = socat(from, "TCP:127.0.0.1:" + port);
    try (Programs.Running receiving =
        Programs.start(directory, socat(listen, "CREATE:" + output()), Map.of())) {
      receiving.awaitListener(port);
      try (Programs.Running sending =
          Programs.pipeline(
              directory,
              producer.isEmpty() ? List.of(sender) : List.of(producer, sender),
              Map.of())) {
        sending.await(TIMEOUT);
      }
      receiving.await(TIMEOUT);
    }
  }

  private static List<String> socat(String from, String to) {
    return List.of("socat", "-b", BUFFER, "-u", from, to);
  }

  private void luks(String from) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("qemu-img", "convert"));
    // Writing out of order with the most coroutines is the fastest mode of qemu-img. The hash is
    // used only for the password. With the default hash, qemu-img sometimes fails to measure its
    // speed.
    command.addAll(List.of("-W", "-m", "16"));
    command.addAll(List.of("--object", "secret,id=s,data=benchmark"));
    command.addAll(
        List.of("-f", "raw", "-O", "luks", "-o", "key-secret=s,iter-time=10,hash-alg=sha512"));
    command.addAll(List.of(from, output().toString()));
    Programs.run(directory, command, TIMEOUT);
  }

  /** The same from a network block device. */
  private void luksFromNbd() throws IOException, InterruptedException {
    int port = FreePort.any();
    List<String> server =
        List.of("qemu-nbd", "-r", "-f", "raw", "-b", "127.0.0.1", "-p", "" + port, "" + image);
    try (Programs.Running serving = Programs.start(directory, server, Map.of())) {
      serving.awaitListener(port);
      luks("nbd://127.0.0.1:" + port);
      serving.await(TIMEOUT);
    }
  }

  private void rclone() throws IOException, InterruptedException {
    int port = FreePort.any();
    String address = "127.0.0.1:" + port;
    Map<String, String> environment =
        Map.of(
            "RCLONE_CONFIG",
            file("none.conf"),
            "RCLONE_CONFIG_FROM_TYPE",
            "webdav",
            "RCLONE_CONFIG_FROM_URL",
            "http://" + address,
            "RCLONE_CONFIG_TO_TYPE",
            "crypt",
            "RCLONE_CONFIG_TO_REMOTE",
            output().toString(),
            // "benchmark", in the form in which rclone stores passwords.
            "RCLONE_CONFIG_TO_PASSWORD",
            Programs.version("rclone", "obscure", "benchmark"));
    List<String> serve = List.of("rclone", "serve", "webdav", folder(), "--addr", address);
    try (Programs.Running serving = Programs.start(directory, serve, environment)) {
      serving.awaitListener(port);
      run(environment, "rclone", "copyto", "from:" + image.getFileName(), "to:copy.raw");
    }
  }

  /** {@code restic} copies between repositories with different keys. */
  private void restic(String repository, String... arguments)
      throws IOException, InterruptedException {
    Map<String, String> environment =
        Map.of(
            "RESTIC_PASSWORD",
            "benchmark-" + repository,
            "RESTIC_CACHE_DIR",
            file("cache"),
            "RESTIC_FROM_PASSWORD_COMMAND",
            "echo benchmark-from");
    List<String> command = new ArrayList<>(List.of("restic", "-q", "-r", file(repository)));
    command.addAll(List.of(arguments));
    Programs.run(directory, command, environment, TIMEOUT);
  }

  private void rsync() throws IOException, InterruptedException {
    int port = FreePort.any();
    Path configuration = directory.resolve("rsyncd.conf");
    Files.writeString(
        configuration,
        """
        use chroot = no
        address = 127.0.0.1
        port = %d
        [images]
        path = %s
        read only = yes
        uid = %s
        gid = *
        """
            .formatted(port, folder(), System.getProperty("user.name")));
    List<String> daemon = List.of("rsync", "--daemon", "--no-detach", "--config=" + configuration);
    try (Programs.Running serving = Programs.start(directory, daemon, Map.of())) {
      serving.awaitListener(port);
      String source = "rsync://127.0.0.1:%d/images/%s".formatted(port, image.getFileName());
      run(Map.of(), "rsync", "--whole-file", "--inplace", source, output().toString());
    }
  }

  /** {@code casync} puts an image into its store, or extracts it. */
  private void casync(String action, Path disk) throws IOException, InterruptedException {
    String store = "--store=" + file("store.castr");
    run(Map.of(), "casync", store, action, file("image.caibx"), disk.toString());
  }

  private void run(Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    Programs.run(directory, List.of(command), environment, TIMEOUT);
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private String folder() {
    return image.resolveSibling("").toString();
  }
}
