package io.sealift.coordinator.certificate;

import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.authority.LoginString;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The settings of the certificate authority that the coordinator runs.
 *
 * @param directory contains the authority's certificate and key, and the certificates of this
 *     machine's processes
 * @param lifetime of new and renewed certificates
 * @param joinUrl the coordinator's address for new sites
 * @param joinKafka Kafka's address for new sites
 */
public record CertificateAuthoritySettings(
    Path directory, Duration lifetime, Optional<String> joinUrl, Optional<String> joinKafka) {
  public static final ConfigKey<Path> DIRECTORY =
      ConfigKey.optional(
          "authority.directory",
          ConfigType.PATH,
          "Directory of `sealift init certificates`, with the authority's key. With it, sites join"
              + " by token, and the certificates of agents and in this directory renew themselves."
              + " With its `admin` certificate, the coordinator creates topics and access rules.");
  public static final ConfigKey<Duration> LIFETIME =
      ConfigKey.withDefault(
          "authority.certificate-lifetime",
          ConfigType.duration(Duration.ofMinutes(1), Duration.ofDays(825)),
          "365d",
          "How long new certificates are valid. They are renewed after a third of this time.");
  public static final ConfigKey<String> JOIN_URL =
      ConfigKey.optional(
          "authority.join-url",
          ConfigType.TEXT,
          "Address of the API for `sealift join` and new logins. It may be a reverse proxy."
              + " Default: the address that the administrator uses.");

  public static final ConfigKey<String> JOIN_KAFKA =
      ConfigKey.optional(
          "authority.join-kafka",
          ConfigType.TEXT,
          "Address of Kafka for producers, and for sites that use no tunnel. Default:"
              + " `kafka.bootstrap-servers`.");
  public static final List<ConfigKey<?>> KEYS = List.of(DIRECTORY, LIFETIME, JOIN_URL, JOIN_KAFKA);

  /**
   * Reads the settings. Returns empty if {@code authority.directory} is not set, so the coordinator
   * signs no certificates.
   */
  public static Optional<CertificateAuthoritySettings> of(ConfigValues values) {
    return values
        .find(DIRECTORY)
        .map(directory ->
            new CertificateAuthoritySettings(
                directory, values.get(LIFETIME), values.find(JOIN_URL), values.find(JOIN_KAFKA)));
  }

  /**
   * Returns the client settings for connecting to Kafka as a super user, if the authority's
   * directory has the certificate {@code admin}. Empty if the coordinator logs in with SASL,
   * because then Kafka's users are not those of this authority.
   */
  public Optional<KafkaSettings> kafkaAdmin(KafkaSettings coordinator) {
    RoleCertificateFiles admin = new RoleCertificateFiles(directory.resolve(Principals.ADMIN));
    if (!admin.isPresent() || coordinator.usesSasl()) {
      return Optional.empty();
    }
    return Optional.of(
        new KafkaSettings(
                coordinator.bootstrapServers(),
                RoleCertificateFiles.clientProperties(admin.directory()))
            .withTopics(coordinator.topics()));
  }

  /** The file with the coordinator's certificate and key, if the directory has it. */
  public static Optional<Path> coordinatorCertificateIn(Path directory) {
    Path file =
        directory.resolve(Principals.COORDINATOR).resolve(RoleCertificateFiles.KEY_AND_CERTIFICATE);
    return Files.exists(file) ? Optional.of(file) : Optional.empty();
  }

  /** Returns the login for an access key, or empty if {@code authority.join-url} is not set. */
  public Optional<LoginString> login(AccessKey key, Instant now) {
    return joinUrl.map(url -> {
      try {
        return new LoginString(
            url.contains("://") ? url : "https://" + url, key, openDirectory(now).authorities());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  public CertificateDirectory openDirectory(Instant now) {
    return new CertificateDirectory(directory, now, lifetime);
  }
}
