package io.sealift.app.broker;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.telemetry.LogFormat;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.security.tls.ReloadingCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a site's Kafka broker.
 *
 * @param certificateDirectory the directory of the broker's certificate, which has Kafka superuser
 *     rights
 */
public record BrokerConfig(
    String host,
    Optional<String> bindHost,
    int port,
    Optional<Integer> localPort,
    Path dataDirectory,
    Path certificateDirectory) {
  public static final ConfigKey<String> HOST =
      ConfigKey.required(
          "broker.host",
          ConfigType.TEXT,
          "Host name of the broker, for coordinators and agents. Its certificate contains this"
              + " name.");
  public static final ConfigKey<String> BIND_HOST =
      ConfigKey.optional(
          "broker.bind-host",
          ConfigType.TEXT,
          "Address on which `broker.port` listens. Without it, that is every address, unless"
              + " `broker.host` is `127.0.0.1`. `sealift server init` sets it to loopback.");
  public static final ConfigKey<Integer> PORT =
      ConfigKey.withDefault(
          "broker.port", ConfigType.integer(1, 65_535), "9092", "Port of the broker.");
  public static final ConfigKey<Integer> LOCAL_PORT =
      ConfigKey.optional(
          "broker.local-port",
          ConfigType.integer(1, 65_535),
          "A second port, on `localhost`. With it, the roles of this machine need neither"
              + " `broker.host` nor the router. Other sites forward the same port of their own"
              + " `localhost` through the API's port. `sealift server init` chooses a free one.");
  private static final ConfigKey<Path> DATA_DIRECTORY =
      ConfigKey.required(
          "broker.data-directory", ConfigType.PATH, "Directory for the broker's data.");
  private static final ConfigKey<Path> CERTIFICATE_DIRECTORY =
      ConfigKey.required(
          "broker.certificate-directory",
          ConfigType.PATH,
          "Directory `broker-1` that `sealift init certificates` created.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(
          HOST,
          BIND_HOST,
          PORT,
          LOCAL_PORT,
          DATA_DIRECTORY,
          CERTIFICATE_DIRECTORY,
          LogFormat.SETTING);

  public static BrokerConfig of(ConfigValues values) {
    return new BrokerConfig(
        values.get(HOST),
        values.find(BIND_HOST),
        values.get(PORT),
        values.find(LOCAL_PORT),
        values.get(DATA_DIRECTORY),
        values.get(CERTIFICATE_DIRECTORY));
  }

  public BrokerConfig withPort(int newPort) {
    return new BrokerConfig(
        host, bindHost, newPort, localPort, dataDirectory, certificateDirectory);
  }

  /**
   * Starts the broker in this process.
   *
   * @throws CommandFailure with {@code USAGE} if a certificate file cannot be read
   * @throws IOException if the broker does not start, for example on a full disk
   */
  public EmbeddedKafka start() throws IOException, CommandFailure {
    Path keyStore =
        requireReadable(certificateDirectory.resolve(RoleCertificateFiles.KEY_AND_CERTIFICATE));
    Path authorities =
        requireReadable(certificateDirectory.resolve(RoleCertificateFiles.AUTHORITIES));
    var _ = ReloadingCertificate.open(keyStore, Instant.now());
    return EmbeddedKafka.startSecured(
        dataDirectory,
        host,
        bindHost,
        port,
        localPort,
        new BrokerTlsSettings(keyStore, authorities));
  }

  // Check the file before Kafka starts, because Kafka buries this error in hundreds of log lines.
  private static Path requireReadable(Path file) throws CommandFailure {
    if (!Files.isReadable(file)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          ("%s: cannot read %s; 'sealift init certificates' creates it, and this user must be able"
                  + " to read it")
              .formatted(CERTIFICATE_DIRECTORY.name(), file));
    }
    return file;
  }
}
