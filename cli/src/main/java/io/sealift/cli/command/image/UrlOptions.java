package io.sealift.cli.command.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.client.HostName;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.serve.UrlServer;
import io.sealift.config.Loopback;
import io.sealift.file.Directories;
import io.sealift.protocol.Endpoint;
import io.sealift.signature.Hashes;
import io.sealift.tls.CertificateFiles;
import io.sealift.tls.Pem;
import io.sealift.tls.TlsCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code image serve} for HTTP. */
final class UrlOptions {
  private static final String DEFAULT_PORT = ":9180";
  private static final Pattern ADDRESS = Pattern.compile("(.*):(\\d{1,5})");
  private static final Set<String> ALL_ADDRESSES = Set.of("", "0.0.0.0", "[::]");
  private static final int NAME_DIGITS = 12;

  @Option(
      names = "--listen",
      paramLabel = "[HOST]:PORT",
      description =
          "The address for URLs; :443 means all addresses. By default 127.0.0.1:9180, or :9180 with"
              + " --certificate or --plain-http. --socket alone serves no URLs.")
  private @Nullable String listen;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description = "This machine's name in the printed URLs.")
  private @Nullable String host;

  @Option(
      names = "--certificate",
      paramLabel = "FILE",
      description =
          "Use HTTPS with this PEM certificate. You can replace it while the server runs.")
  private @Nullable Path certificate;

  @Option(names = "--private-key", paramLabel = "FILE", description = "The certificate's key.")
  private @Nullable Path privateKey;

  @Option(
      names = "--plain-http",
      description =
          "Allow other addresses than loopback without HTTPS. The network then sees the URLs and"
              + " the images.")
  private boolean plainHttp;

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "The secret in all URLs; created if it is missing. By default, a file in"
              + " ~/.config/sealift.")
  private @Nullable Path secretFile;

  boolean areGiven() {
    return plainHttp
        || Stream.of(listen, host, certificate, privateKey, secretFile).anyMatch(Objects::nonNull);
  }

  /** Refuses options that do not fit together. */
  void check() throws CommandFailure {
    if ((certificate == null) != (privateKey == null)) {
      throw CommandFailure.usage("--certificate and --private-key: give both or none");
    }
    if (certificate != null && plainHttp) {
      throw CommandFailure.usage("--plain-http: not together with --certificate");
    }
    if (!Loopback.isLoopback(address().group(1)) && certificate == null && !plainHttp) {
      throw CommandFailure.usage(
          "--listen: the network would see the images; add --certificate and --private-key, or"
              + " --plain-http");
    }
    if (host != null) {
      requireEndpoint("--host", host, 1);
    }
  }

  private Matcher address() throws CommandFailure {
    Matcher parts =
        ADDRESS.matcher(
            Objects.requireNonNullElse(
                listen,
                certificate != null || plainHttp ? DEFAULT_PORT : "127.0.0.1" + DEFAULT_PORT));
    if (!parts.matches()) {
      throw CommandFailure.usage("--listen: must be HOST:PORT or :PORT");
    }
    requireEndpoint(
        "--listen",
        parts.group(1).isEmpty() ? "any" : parts.group(1),
        Math.max(1, Integer.parseInt(parts.group(2))));
    return parts;
  }

  private static void requireEndpoint(String option, String name, int port) throws CommandFailure {
    try {
      var unused = new Endpoint(name, port);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(option + ": " + e.getMessage());
    }
  }

  /**
   * Returns the file of the secret.
   *
   * @param served names the served images. By default, servers of other images have other secrets
   */
  Path secretFile(Map<String, String> environment, String served)
      throws CommandFailure, IOException {
    if (secretFile != null) {
      return secretFile;
    }
    Path directory =
        SavedContexts.directory(environment)
            .orElseThrow(
                () -> CommandFailure.usage("--secret-file: must be given, because HOME is not set"))
            .resolve("url-secrets");
    Directories.createPrivate(directory);
    return directory.resolve(Hashes.sha256Hex(served.getBytes(UTF_8)).substring(0, NAME_DIGITS));
  }

  /** Starts the server. Returns its URL without a path. */
  String start(UrlServer server) throws CommandFailure, IOException, InterruptedException {
    String bound = address().group(1);
    Optional<CertificateFiles> tls =
        certificate == null || privateKey == null
            ? Optional.empty()
            : Optional.of(new CertificateFiles(certificate, privateKey));
    int port =
        server.listen(
            bound.isEmpty() ? "0.0.0.0" : bound.replaceAll("[\\[\\]]", ""),
            Integer.parseInt(address().group(2)),
            tls);
    String origin =
        "%s://%s:%d".formatted(tls.isEmpty() ? "http" : "https", shownHost(bound), port);
    return origin.replaceFirst(tls.isEmpty() ? ":80$" : ":443$", "");
  }

  private String shownHost(String bound) throws CommandFailure, IOException {
    if (host != null) {
      return host;
    }
    if (!ALL_ADDRESSES.contains(bound)) {
      return bound;
    }
    Optional<String> own = HostName.read();
    return certifiedName()
        .or(() -> own)
        .orElseThrow(() -> CommandFailure.usage("--host: give this machine's name"));
  }

  private Optional<String> certifiedName() throws IOException {
    return certificate == null
        ? Optional.empty()
        : TlsCertificate.hostsOf(Pem.certificates(certificate).get(0)).stream()
            .filter(name -> name.matches("[\\w.-]+"))
            .min(Comparator.comparing(Loopback::isLoopback));
  }
}
