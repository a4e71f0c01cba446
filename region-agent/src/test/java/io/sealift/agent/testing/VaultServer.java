package io.sealift.agent.testing;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.kms.vault.VaultSettings;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A real Vault in development mode. Each region has a key, and a token with the manual's policy.
 */
public final class VaultServer implements AutoCloseable {
  public static final String ROOT_TOKEN = "root";

  @SuppressWarnings("InlineFormatString") // It is too long to read inside a call.
  private static final String POLICY =
      """
      path "transit/encrypt/%1$s" { capabilities = ["update"] }
      path "transit/decrypt/%1$s" { capabilities = ["update"] }
      """;

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Path directory;
  private final ServerProcess process;
  private final URI url;

  private VaultServer(Path directory) throws IOException {
    this.directory = directory.toAbsolutePath();
    this.process = new ServerProcess("vault", directory, Map.of());
    this.url = URI.create("http://127.0.0.1:" + ServerProcess.freePort());
    // Vault also takes the next port.
    ServerProcess.freePort();
  }

  /** Skips the test if Vault is not installed. */
  public static VaultServer start(Path directory) throws IOException, InterruptedException {
    VaultServer vault = new VaultServer(directory);
    vault.process.start(
        "server -dev -dev-no-store-token -dev-root-token-id=%s -dev-listen-address=%s"
            .formatted(ROOT_TOKEN, vault.url.getAuthority()));
    try {
      vault.process.await(vault::unsealKey);
      vault.post("sys/mounts/transit", Map.of("type", "transit"));
      return vault;
    } catch (IOException e) {
      vault.close();
      throw e;
    }
  }

  /** Returns the variables with which Vault's command line acts as the administrator. */
  public Map<String, String> environment() {
    return Map.of("VAULT_ADDR", url.toString(), "VAULT_TOKEN", ROOT_TOKEN);
  }

  private String unsealKey() throws IOException {
    Matcher key =
        Pattern.compile("Unseal Key: ([A-Za-z0-9+/]+=)")
            .matcher(Files.readString(directory.resolve("vault.log")));
    if (!key.find()) {
      throw new IOException("Vault has not printed its key");
    }
    return key.group(1);
  }

  /** Returns the settings of a region's agents. The first call creates the key and the token. */
  public Map<String, String> settings(String region) throws IOException, InterruptedException {
    VaultSettings key = key(region);
    return Map.of(
        "keys.vault.url",
        url.toString(),
        "keys.vault.key",
        key.key(),
        "keys.vault.token.file",
        key.tokenFile().toString());
  }

  /** The same for a key ring in this directory. */
  public KeyRingSettings keys(String region, Path ring) throws IOException, InterruptedException {
    return new KeyRingSettings(
        ring,
        ring.resolve("password"),
        Optional.empty(),
        Optional.empty(),
        Optional.of(key(region)));
  }

  public VaultSettings key(String region) throws IOException, InterruptedException {
    if (!Files.exists(tokenFile(region))) {
      post("transit/keys/" + region, Map.of());
      post("sys/policies/acl/" + region, Map.of("policy", POLICY.formatted(region)));
      newToken(region);
    }
    return new VaultSettings(
        url, "transit/" + region, tokenFile(region), Optional.empty(), Optional.empty());
  }

  private Path tokenFile(String region) {
    return directory.resolve(region + ".token");
  }

  public void newToken(String region) throws IOException, InterruptedException {
    JsonNode answer = post("auth/token/create", Map.of("policies", List.of(region)));
    AtomicFile.writePrivate(tokenFile(region), answer.at("/auth/client_token").asText());
  }

  public void revoke(String region) throws IOException, InterruptedException {
    post("auth/token/revoke", Map.of("token", Files.readString(tokenFile(region))));
  }

  public void seal() throws IOException, InterruptedException {
    post("sys/seal", Map.of());
  }

  /** Does nothing if Vault is not sealed. */
  public void unseal() throws IOException, InterruptedException {
    post("sys/unseal", Map.of("key", unsealKey()));
    process.await(() -> post("transit/random", Map.of()));
  }

  /** Calls Vault as its administrator. */
  public JsonNode post(String path, Map<String, ?> body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(url.resolve("/v1/" + path))
            .timeout(Duration.ofMinutes(1))
            .header("X-Vault-Token", ROOT_TOKEN)
            .POST(HttpRequest.BodyPublishers.ofString(StrictJson.mapper().writeValueAsString(body)))
            .build();
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      throw new IOException(path + ": " + response.body());
    }
    return StrictJson.mapper().readTree(response.body());
  }

  @Override
  public void close() {
    process.close();
  }
}
