package io.sealift.client;

import io.sealift.client.report.CommandFailure;
import io.sealift.net.dial.Urls;
import io.sealift.net.dial.WebUrl;
import io.sealift.security.authority.LoginString;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The address of a cluster and the access key that signs its requests. {@link ClusterFinder} finds
 * them.
 *
 * @param authorities a PEM file with the trusted authorities of an HTTPS endpoint; if empty, the
 *     system's trust store is used
 * @param certificates the trusted authorities that came with a login, in place of a file
 * @param account the account that an administrator impersonates, if any
 */
public record ClientSettings(
    URI endpoint,
    AccessKey accessKey,
    Optional<Path> authorities,
    List<X509Certificate> certificates,
    Optional<String> account) {
  /**
   * Marks a {@code SEALIFT_CA} value that holds Base64-encoded certificates instead of a file path.
   */
  private static final String INLINE_PREFIX = "base64:";

  /**
   * Matches the API paths on which an administrator can act for another account, with the query
   * parameter {@code account}. All others are cluster-wide, or concern the caller's access key.
   */
  private static final Pattern ACCOUNT_SCOPED_PATHS =
      Pattern.compile("/v1/(images|names|versions|lookup|jobs|operations|keys)(/.*)?");

  public ClientSettings(URI endpoint, AccessKey accessKey, Optional<Path> authorities) {
    this(endpoint, accessKey, authorities, List.of(), Optional.empty());
  }

  /** Environment: a {@link LoginString}, in place of all other variables. */
  public static final String LOGIN = "SEALIFT_LOGIN";

  /** Environment: the coordinator's address, as {@code https://host:port}. */
  public static final String ENDPOINT = "SEALIFT_ENDPOINT";

  /** Environment: the access key's id. */
  public static final String ACCESS_KEY_ID = "SEALIFT_ACCESS_KEY_ID";

  /** Environment: the access key's secret. */
  public static final String ACCESS_KEY_SECRET = "SEALIFT_ACCESS_KEY_SECRET";

  /** Environment: a PEM file with the trusted authorities of an HTTPS endpoint. */
  public static final String AUTHORITIES = "SEALIFT_CA";

  /** The environment variable that names the directory of a local trial cluster. */
  public static final String DIRECTORY = "SEALIFT_DIR";

  /**
   * Environment: the address for browsers, if it differs from the endpoint. A local trial cluster
   * uses plain HTTP there, so that browsers show no certificate warning.
   */
  public static final String CONSOLE = "SEALIFT_CONSOLE";

  /**
   * The name of the file in which {@code sealift up} saves its local trial cluster's address and
   * access key.
   */
  public static final String FILE = "client.env";

  /** Settings for an HTTP endpoint, or an HTTPS endpoint that the machine trusts. */
  public ClientSettings(URI endpoint, AccessKey accessKey) {
    this(endpoint, accessKey, Optional.empty());
  }

  /** Reads the settings from {@code SEALIFT_*} variables. */
  static ClientSettings of(Map<String, String> variables) throws CommandFailure {
    URI endpoint = endpoint(ENDPOINT, required(variables, ENDPOINT));
    AccessKey key = accessKey(variables);
    String caSetting = variables.getOrDefault(AUTHORITIES, "");
    if (!caSetting.startsWith(INLINE_PREFIX)) {
      return new ClientSettings(endpoint, key, authorities(AUTHORITIES, caSetting));
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(caSetting.substring(INLINE_PREFIX.length()));
      return new ClientSettings(
          endpoint, key, Optional.empty(), Pem.fromDer(AUTHORITIES, bytes), Optional.empty());
    } catch (IOException | IllegalArgumentException e) {
      throw CommandFailure.usage("the saved certificate is damaged: log in again", e);
    }
  }

  /**
   * Reads a {@link LoginString}.
   *
   * @param source where the text came from, for error messages
   * @throws CommandFailure with {@code USAGE} if the text is no valid login
   */
  public static ClientSettings ofLogin(String source, String text) throws CommandFailure {
    try {
      LoginString login = LoginString.parse(text);
      return new ClientSettings(
          endpoint("the address in " + source, login.endpoint()),
          login.accessKey(),
          Optional.empty(),
          login.authorities(),
          Optional.empty());
    } catch (IOException e) {
      throw CommandFailure.usage(source + " " + e.getMessage(), e);
    }
  }

  /** Whether these settings name the trusted CAs. Otherwise, the system's trust store is used. */
  public boolean hasAuthorities() {
    return authorities.isPresent() || !certificates.isEmpty();
  }

  /**
   * Returns the trusted CA certificates: from the PEM file if one is set, otherwise from the login.
   */
  public List<X509Certificate> trustedCertificates() throws IOException {
    return authorities.isPresent() ? Pem.certificates(authorities.get()) : certificates;
  }

  /** Returns the settings as {@code SEALIFT_*} environment variables. */
  public Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    variables.put(ENDPOINT, endpoint.toString());
    variables.put(ACCESS_KEY_ID, accessKey.id());
    variables.put(ACCESS_KEY_SECRET, accessKey.secret());
    if (!certificates.isEmpty()) {
      variables.put(
          AUTHORITIES, INLINE_PREFIX + Base64.getEncoder().encodeToString(Pem.toDer(certificates)));
    }
    authorities.ifPresent(file -> variables.put(AUTHORITIES, file.toAbsolutePath().toString()));
    return variables;
  }

  /**
   * Reads the access key from {@code SEALIFT_*} variables.
   *
   * @throws CommandFailure with {@code USAGE} if the id or the secret is missing
   */
  public static AccessKey accessKey(Map<String, String> variables) throws CommandFailure {
    return new AccessKey(
        required(variables, ACCESS_KEY_ID), required(variables, ACCESS_KEY_SECRET));
  }

  private static String required(Map<String, String> variables, String name) throws CommandFailure {
    String value = variables.getOrDefault(name, "");
    if (value.isBlank()) {
      throw CommandFailure.usage(
          name + " is not set: set it, or choose a cluster with --dir or --context");
    }
    return value;
  }

  /**
   * Parses a coordinator's URL. Its path must be empty or that of the web console. The default
   * scheme is HTTPS. Plain HTTP is only for loopback, because answers contain tickets and new keys.
   *
   * @param name the option or variable that supplied the URL, for error messages
   * @throws CommandFailure with {@code USAGE} if the text is no such HTTP or HTTPS address
   */
  public static URI endpoint(String name, String text) throws CommandFailure {
    URI uri;
    try {
      uri = WebUrl.parseServer(text, "https").plainUri();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(name + ": must be https://host:port", e);
    }
    if (!Urls.isConfidential(uri)) {
      throw CommandFailure.usage(
          "%s: %s is on another machine, so the address must begin with https://"
              .formatted(name, Urls.host(uri)));
    }
    if (!uri.getPath().matches("/*|/console(/.*)?")) {
      throw CommandFailure.usage(
          name + ": must have no path; behind a proxy, Sealift needs its own host name or port");
    }
    return uri.resolve("/");
  }

  /**
   * Validates the path of a PEM file of CA certificates. Returns empty if no path is given.
   *
   * @param name the option or variable that supplied the path, for error messages
   * @throws CommandFailure with {@code USAGE} if no certificates can be read from the file
   */
  public static Optional<Path> authorities(String name, String file) throws CommandFailure {
    if (file.isBlank()) {
      return Optional.empty();
    }
    try {
      var _ = TrustedAuthorities.context(Path.of(file));
      return Optional.of(Path.of(file));
    } catch (IOException e) {
      throw CommandFailure.usage("%s: %s".formatted(name, e.getMessage()), e);
    }
  }

  public ClientSettings forAccount(Optional<String> owner) {
    return new ClientSettings(endpoint, accessKey, authorities, certificates, owner);
  }

  /**
   * Returns the given query parameters, adding {@code account} if an account is being impersonated
   * and the API path supports it.
   */
  List<Map.Entry<String, String>> query(String path, Map<String, String> requestParameters) {
    Map<String, String> parameters = new TreeMap<>(requestParameters);
    if (account.isPresent() && ACCOUNT_SCOPED_PATHS.matcher(path).matches()) {
      parameters.put("account", account.get());
    }
    return List.copyOf(parameters.entrySet());
  }
}
