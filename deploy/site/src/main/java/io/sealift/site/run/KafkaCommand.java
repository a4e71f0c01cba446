package io.sealift.site.run;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.config.ConfigException;
import io.sealift.config.ConfigKey;
import io.sealift.config.ConfigReader;
import io.sealift.config.ConfigType;
import io.sealift.config.ConfigValues;
import io.sealift.protocol.StrictJson;
import io.sealift.site.standalone.CertificateSecurity;
import io.sealift.site.standalone.EmbeddedKafka;
import io.sealift.telemetry.LogFormat;
import io.sealift.tls.OwnCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/** {@code kafka}: a single Kafka broker for the coordinators and agents of a small cluster. */
@Command(
    name = "kafka",
    description = {
      "Run a Kafka broker for a small cluster.",
      "It accepts only certificates from 'sealift init certificates'. Its settings come from a file"
          + " and the environment."
    })
public final class KafkaCommand extends RoleCommand {
  private static final ConfigKey<String> HOST =
      ConfigKey.required(
          "broker.host",
          ConfigType.TEXT,
          "Host name of the broker, for coordinators and agents. Its certificate contains this"
              + " name.");

  /** The port of the broker. */
  public static final ConfigKey<Integer> PORT =
      ConfigKey.withDefault(
          "broker.port", ConfigType.integer(1, 65_535), "9092", "Port of the broker.");

  /** The broker's data. */
  public static final ConfigKey<Path> DATA =
      ConfigKey.required(
          "broker.data-directory", ConfigType.PATH, "Directory for the broker's data.");

  /** The broker's certificate, which is that of a super user. */
  public static final ConfigKey<Path> CERTIFICATE =
      ConfigKey.required(
          "broker.certificate-directory",
          ConfigType.PATH,
          "Directory `broker-1` that `sealift init certificates` created.");

  /** All settings, for the reference page. */
  public static final List<ConfigKey<?>> KEYS =
      List.of(HOST, PORT, DATA, CERTIFICATE, LogFormat.SETTING);

  /** A command that reads settings from this environment too. */
  public KafkaCommand(Map<String, String> environment) {
    super(environment);
  }

  @Override
  ConfigValues read(Optional<Path> file, Map<String, String> environment) throws ConfigException {
    return ConfigReader.read(KEYS, file, environment);
  }

  @Override
  Started start(ConfigValues values) throws CommandFailure {
    EmbeddedKafka kafka = startBroker(values);
    return new Started(
        kafka,
        new CompletableFuture<>(),
        StrictJson.mapper()
            .createObjectNode()
            .put("ready", true)
            .put("kafka", kafka.bootstrapServers()),
        "ready " + kafka.bootstrapServers());
  }

  /** Starts the broker with the values of {@link #KEYS}. */
  public static EmbeddedKafka startBroker(ConfigValues values) throws CommandFailure {
    Path keyStore = readable(values.get(CERTIFICATE).resolve("kafka.pem"));
    Path authorities = readable(values.get(CERTIFICATE).resolve("ca.pem"));
    try {
      OwnCertificate unused = OwnCertificate.open(keyStore, Instant.now());
      return EmbeddedKafka.reachable(
          values.get(DATA),
          values.get(HOST),
          values.get(PORT),
          new CertificateSecurity(keyStore, authorities));
    } catch (IOException e) {
      throw cannotStart(e);
    }
  }

  // Without this check, Kafka's log would hide the reason among hundreds of lines.
  private static Path readable(Path file) throws CommandFailure {
    if (!Files.isReadable(file)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          ("%s: cannot read %s; 'sealift init certificates' creates it, and this user must be able"
                  + " to read it")
              .formatted(CERTIFICATE.name(), file));
    }
    return file;
  }
}
