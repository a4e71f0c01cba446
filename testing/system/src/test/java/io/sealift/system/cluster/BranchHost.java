package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A host of a {@link Branch}. It has nothing but a saved login. */
record BranchHost(Path home, AccessKey key) {
  static BranchHost logIn(Path home, String endpoint, AccessKey key) {
    BranchHost host = new BranchHost(home, key);
    Terminal.runHere(host.environment(), new LoginString(endpoint, key, List.of()).text(), "login")
        .succeeded();
    return host;
  }

  private Map<String, String> environment() {
    return Map.of(
        "XDG_CONFIG_HOME",
        home.toString(),
        "XDG_CACHE_HOME",
        home.toString(),
        "PATH",
        "/usr/bin:/bin");
  }

  Terminal.Ended run(String... arguments) {
    return Terminal.runHere(environment(), "", arguments);
  }

  /** Starts {@code image serve} with a socket, and returns when it listens. */
  SealiftProcess serve(Path socket) {
    SealiftProcess server =
        new Terminal(home, environment()).start("image", "serve", "--socket", socket.toString());
    server.awaitLine("nbd+unix://");
    return server;
  }

  Terminal.Ended export(String image) {
    return run("image", "export", image, "--force", "--output=" + home.resolve("exported.raw"));
  }

  /** Returns what the export has printed on standard error. */
  String assertExports(String image, Path disk) {
    String notes = export(image).succeeded().err();
    DiskImages.assertSame(home.resolve("exported.raw"), disk);
    return notes;
  }

  /** Creates an encrypted disk, and returns its file. */
  String createDisk(String image, String name, String... options) {
    String file = home.resolve(name + ".qcow2").toString();
    List<String> line = new ArrayList<>(List.of("disk", "create", image, "-o", file));
    line.addAll(List.of(options));
    run(line.toArray(String[]::new)).succeeded();
    return file;
  }

  Terminal.Ended diskKey(String file) {
    return run("disk", "key", file);
  }

  /** Opens a disk with the passphrase that the site gives, and compares its content. */
  void assertOpens(String file, Path disk) {
    Shell.run(
        Map.of("KEY", diskKey(file).succeeded().out()),
        "bash",
        "-c",
        ("printf %%s $KEY | qemu-img compare --object secret,id=k,file=/dev/stdin --image-opts"
                + " driver=qcow2,encrypt.key-secret=k,file.filename=%s driver=raw,file.filename=%s")
            .formatted(file, disk));
  }

  static void assertFails(Terminal.Ended ended, String reason) {
    assertThat(ended.exitCode()).as("%s", ended).isNotZero();
    assertThat(ended.err()).contains(reason);
    assertThat(ended.out()).isEmpty();
  }
}
