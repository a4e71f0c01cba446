package io.sealift.agent.kms.vault;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.FailureCode;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A master key in Vault's transit engine. The Vault token needs only the encrypt and decrypt
 * permissions.
 */
public final class VaultKey implements ExternalMasterKey {
  private static final Pattern CIPHERTEXT_PATTERN =
      Pattern.compile("vault:v[1-9]\\d{0,8}:([A-Za-z0-9+/=]{40,})");
  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofMinutes(1);

  /**
   * A test ciphertext. If Vault can still decrypt it, the key has not been deleted or recreated.
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Canary(String sealed, byte[] context) {}

  private final VaultSettings settings;
  private final VaultClient client;
  private final InstantSource clock;
  private volatile boolean keyExists;
  private volatile Optional<Canary> canary = Optional.empty();
  private volatile Instant usedAt = Instant.MIN;
  private Instant checkedAt;
  private Optional<String> problem = Optional.empty();

  /** Creates the client without calling Vault. The clock must be monotonic. */
  public VaultKey(VaultSettings settings, MeterRegistry meters, InstantSource clock) {
    this.settings = settings;
    this.client = new VaultClient(settings, meters, clock);
    this.clock = clock;
    this.checkedAt = clock.instant();
  }

  /**
   * Encrypts and decrypts a test value, for a command that sets up an agent.
   *
   * @throws KmsException with {@code KEY_NOT_FOUND} if Vault lacks the key, or {@code
   *     KEY_SERVICE_UNAVAILABLE} if Vault is unreachable or refuses the token
   */
  public static void check(VaultSettings settings) throws KmsException {
    VaultKey key =
        new VaultKey(settings, new SimpleMeterRegistry(), SystemRuntime.INSTANCE.monotonic());
    byte[] context = new byte[1];
    var _ = key.open(key.seal(new byte[32], context), context);
  }

  @Override
  public String seal(byte[] plaintext, byte[] context) throws KmsException {
    requireSameKey();
    requireKeyExists();
    VaultClient.TransitResult result =
        client.call("encrypt", requestBody("plaintext", base64(plaintext), context), "ciphertext");
    if (!isCiphertext(result.value())) {
      throw new KmsException(
          FailureCode.KEY_SERVICE_UNAVAILABLE,
          "Vault's key %s does not encrypt: %s"
              .formatted(settings.key(), result.refusal().orElse("its answer is malformed")));
    }
    usedAt = clock.instant();
    return result.value();
  }

  /**
   * Checks that the key exists by trying to decrypt. Under a permissive policy, encrypting with a
   * misspelt name would create a key.
   */
  private void requireKeyExists() throws KmsException {
    if (!keyExists) {
      decrypt("vault:v1:" + base64(new byte[32]), new byte[1]);
    }
    if (!keyExists) {
      throw new KmsException(
          FailureCode.KEY_NOT_FOUND,
          "Vault at %s has no key %s: check keys.vault.key"
              .formatted(settings.url(), settings.key()));
    }
  }

  @Override
  public byte[] open(String sealed, byte[] context) throws KmsException {
    if (!isCiphertext(sealed)) {
      throw decryptionFailure("the ciphertext is malformed");
    }
    VaultClient.TransitResult result = decrypt(sealed, context);
    if (result.refusal().isPresent()) {
      requireSameKey();
      throw decryptionFailure(result.refusal().get());
    }
    usedAt = clock.instant();
    return decodeCanonicalBase64(result.value())
        .orElseThrow(() -> KmsException.outage("Vault's answer is malformed"));
  }

  /**
   * Checks that Vault's key was not deleted and created again, by decrypting a known ciphertext.
   * Otherwise new images and the key ring would need two different Vault keys of the same name.
   */
  private void requireSameKey() throws KmsException {
    Optional<Canary> currentCanary = canary;
    if (currentCanary.isEmpty()) {
      return;
    }
    Optional<String> refusal =
        decrypt(currentCanary.get().sealed(), currentCanary.get().context()).refusal();
    usedAt = refusal.isEmpty() ? clock.instant() : Instant.MIN;
    if (refusal.isPresent()) {
      throw KmsException.outage(
          "Vault's key %s no longer opens the key ring (%s): restore the key in Vault, and do not create it again"
              .formatted(settings.key(), refusal.get()));
    }
  }

  private VaultClient.TransitResult decrypt(String sealed, byte[] context) throws KmsException {
    VaultClient.TransitResult result =
        client.call("decrypt", requestBody("ciphertext", sealed, context), "plaintext");
    keyExists = result.refusal().filter(reason -> reason.contains("key not found")).isEmpty();
    return result;
  }

  private KmsException decryptionFailure(String reason) {
    return KmsException.lost(
        "Vault's key %s does not decrypt: %s".formatted(settings.key(), reason));
  }

  @Override
  public boolean isUnavailable() {
    return client.isUnavailable();
  }

  @Override
  public synchronized Optional<String> findProblem(String sealed, byte[] context) {
    canary = Optional.of(new Canary(sealed, context));
    Instant now = clock.instant();
    boolean isDue =
        problem.isPresent()
            ? !now.isBefore(checkedAt.plus(VaultClient.OUTAGE_BACKOFF))
            : isUnavailable() || !now.isBefore(usedAt.plus(IDLE_CHECK_INTERVAL));
    if (isDue) {
      try {
        requireSameKey();
        problem = Optional.empty();
      } catch (KmsException e) {
        problem = Optional.of(String.valueOf(e.getMessage()));
      }
      checkedAt = clock.instant();
    }
    return problem;
  }

  /**
   * Whether the text is a ciphertext in canonical form. Vault also decrypts non-canonical
   * encodings, which would let a modified ciphertext go undetected.
   */
  private static boolean isCiphertext(String text) {
    Matcher matcher = CIPHERTEXT_PATTERN.matcher(text);
    return matcher.matches() && decodeCanonicalBase64(matcher.group(1)).isPresent();
  }

  private static Optional<byte[]> decodeCanonicalBase64(String text) {
    try {
      byte[] decoded = Base64.getDecoder().decode(text);
      return base64(decoded).equals(text) ? Optional.of(decoded) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static JsonNode requestBody(String field, String value, byte[] context) {
    return StrictJson.mapper()
        .createObjectNode()
        .put(field, value)
        .put("associated_data", base64(context));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Returns the region's key in Vault, if the region uses Vault. */
  public static Optional<ExternalMasterKey> of(
      Optional<VaultSettings> vault, MeterRegistry meters) {
    return vault.map(
        settings -> new VaultKey(settings, meters, SystemRuntime.INSTANCE.monotonic()));
  }
}
