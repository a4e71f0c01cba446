package io.sealift.cli.command.account;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.cli.terminal.SecretOutput;
import io.sealift.client.ClientSettings;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.client.report.UserMessages;
import io.sealift.net.dial.Urls;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Prints a new access key as a login string on standard output, and the instructions on standard
 * error. As a mixin, it gives a command the option {@code --output}.
 */
final class LoginPrinter {
  /**
   * The size limit for the certificates in a login. A terminal cuts a pasted line at 4,095
   * characters, and base64 adds a third.
   */
  private static final int MAX_CERTIFICATE_BYTES = 2600;

  /** The system property that says that no other program can use our address, as in a container. */
  private static final String INTERNAL_ENDPOINT = "sealift.internal-endpoint";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "Save the login in this new file, which only you can read, and print it only with"
              + " --json.")
  private @Nullable Path file;

  boolean hasFile() {
    return file != null;
  }

  /**
   * Checks that the file of {@code --output} can be created. Call it before the request, because
   * the coordinator returns the key's secret only once.
   */
  void requireWritable() throws CommandFailure {
    if (file == null) {
      return;
    }
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandFailure.usage("--output: %s exists; name a new file".formatted(file));
    }
    Path directory = Directories.parentOf(file);
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw CommandFailure.usage(
          "--output: %s is no directory that you can write; name another one".formatted(directory));
    }
  }

  /**
   * Prints or saves the new access key as a login, and also returns the login as a field for the
   * result of {@code --json}.
   */
  Map<String, String> print(
      NewAccessKey newKey,
      boolean hasScope,
      ClientSettings settings,
      CommandOutput commandOutput,
      UserMessages messages)
      throws IOException {
    SecretOutput.protect(messages);
    LoginString login = buildLogin(newKey, settings, messages);
    String createdMessage =
        "Created access key %s for %s."
            .formatted(newKey.accessKeyId(), login.endpoint().replaceFirst("/$", ""));
    if (file == null) {
      messages.accept(createdMessage + " Its login is shown only once:");
      commandOutput.line(login.text());
    } else {
      try {
        AtomicFile.writePrivate(file, login.text() + "\n");
      } catch (IOException e) {
        throw saveFailure(newKey, file, e);
      }
      messages.accept("%s Its login is in %s.".formatted(createdMessage, file));
    }
    if (hasScope) {
      messages.accept("Set it as SEALIFT_LOGIN in CI, or paste it into 'sealift login' on a host.");
    } else {
      messages.accept("It has all rights of its account, so use it only on your own computer.");
      messages.accept("For CI, create a key with --allow push. For a host, use --allow pull.");
    }
    messages.accept("For an SDK, create a key with --json. For a Kafka producer, use --kafka DIR.");
    if (isLocal(login.endpoint())) {
      messages.accept("No other machine can reach this address.");
    }
    return Map.of("login", login.text());
  }

  /**
   * Builds the login string for a new access key, normally with the address that the cluster
   * advertises. Uses the address in {@code settings}, the current user's settings, if that has a
   * publicly trusted certificate (a reverse proxy), or if the cluster advertises no external
   * address.
   */
  static LoginString buildLogin(NewAccessKey newKey, ClientSettings settings, UserMessages messages)
      throws IOException {
    String address = settings.endpoint().toString();
    if (newKey.login().isPresent()) {
      LoginString advertisedLogin = LoginString.parse(newKey.login().get());
      boolean isPublic = address.startsWith("https:") && !settings.hasAuthorities();
      if (isLocal(address)
          || Boolean.getBoolean(INTERNAL_ENDPOINT)
          || !(isPublic || isLocal(advertisedLogin.endpoint()))) {
        return advertisedLogin;
      }
    }
    List<X509Certificate> trusted = settings.trustedCertificates();
    if (Pem.toDer(trusted).length > MAX_CERTIFICATE_BYTES) {
      messages.warn("your certificates do not fit into a login, so its user also needs SEALIFT_CA");
      trusted = List.of();
    }
    return new LoginString(
        address, new AccessKey(newKey.accessKeyId(), newKey.accessKeySecret()), trusted);
  }

  /** Returns the failure for a new access key whose only copy could not be written. */
  static IOException saveFailure(NewAccessKey newKey, Path path, IOException cause) {
    return new FailureWithRemedy.IoFailure(
        "cannot write %s: %s".formatted(path, Directories.reason(cause)),
        Remedy.of(
            "to delete the unusable key",
            "account key-delete",
            newKey.accountId(),
            newKey.accessKeyId()));
  }

  private static boolean isLocal(String url) {
    return Loopback.isLoopback(Urls.host(URI.create(url)));
  }
}
