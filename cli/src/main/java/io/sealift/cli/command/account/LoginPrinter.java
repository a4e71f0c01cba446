package io.sealift.cli.command.account;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.ClientSettings;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;

/**
 * Prints a new access key as a login string on standard output, and the instructions on standard
 * error.
 */
final class LoginPrinter {
  /**
   * The size limit for the certificates in a login. A terminal cuts a pasted line at 4,095
   * characters, and base64 adds a third.
   */
  private static final int MAX_CERTIFICATE_BYTES = 2600;

  private LoginPrinter() {}

  /**
   * Prints the new access key as a login, and also returns the login as a field for the result of
   * {@code --json}.
   */
  static Map<String, String> print(
      NewAccessKey made, ClientSettings own, CommandOutput printout, UserMessages notes)
      throws IOException {
    protect(Path.of("/proc/self/fd/1"), notes);
    LoginString login = choose(made, own, notes);
    notes.accept(
        "Created access key %s for %s. Its login is shown only once:"
            .formatted(made.accessKeyId(), login.endpoint().replaceFirst("/$", "")));
    printout.line(login.text());
    notes.accept("Set it as SEALIFT_LOGIN in CI, or paste it into 'sealift login' on a host.");
    notes.accept("For an SDK, create a key with --json. For a Kafka producer, use --kafka DIR.");
    if (isLocal(login.endpoint())) {
      notes.accept("No other machine can reach this address.");
    }
    return Map.of("login", login.text());
  }

  /**
   * Builds the login string for a new access key, normally with the address that the cluster
   * advertises. Uses the address in {@code own}, the current user's settings, if that has a
   * publicly trusted certificate (a reverse proxy), or if the cluster advertises no external
   * address.
   */
  static LoginString choose(NewAccessKey made, ClientSettings own, UserMessages notes)
      throws IOException {
    String address = own.endpoint().toString();
    if (made.login().isPresent()) {
      LoginString offered = LoginString.parse(made.login().get());
      boolean isPublic = address.startsWith("https:") && !own.hasAuthorities();
      if (isLocal(address) || !(isPublic || isLocal(offered.endpoint()))) {
        return offered;
      }
    }
    List<X509Certificate> trusted = own.trusted();
    if (Pem.toDer(trusted).length > MAX_CERTIFICATE_BYTES) {
      notes.warn("your certificates do not fit into a login, so its user also needs SEALIFT_CA");
      trusted = List.of();
    }
    return new LoginString(
        address, new AccessKey(made.accessKeyId(), made.accessKeySecret()), trusted);
  }

  private static boolean isLocal(String url) {
    return url.matches("https?://(localhost|127\\.[0-9.]+|\\[[0:]+1])([:/].*)?");
  }

  /**
   * If standard output is redirected to a file, as in {@code >ci.login}, restricts that file to its
   * owner: it will hold a secret, and shells create files world-readable. A non-empty file keeps
   * its mode, because it could be a shared log.
   */
  static void protect(Path output, UserMessages notes) {
    try {
      if (!Files.isRegularFile(output)) {
        return;
      }
      if (Files.size(output) == 0) {
        Files.setPosixFilePermissions(output, PosixFilePermissions.fromString("rw-------"));
      } else if (Files.getPosixFilePermissions(output).contains(PosixFilePermission.OTHERS_READ)) {
        notes.accept(
            "All users can read the file that gets this secret: change it with chmod 600.");
      }
    } catch (IOException e) {
      notes.warn("cannot make the output file private, so other users may read the secret");
    }
  }
}
