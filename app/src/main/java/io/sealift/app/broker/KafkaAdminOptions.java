package io.sealift.app.broker;

import io.sealift.cli.argument.PathConverter;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.security.authority.RoleCertificateFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The connection options of commands that administer Kafka: the broker address and the admin
 * credentials.
 */
public final class KafkaAdminOptions {
  @Option(
      names = "--bootstrap-servers",
      paramLabel = "HOST:PORT,...",
      description = "Addresses of the Kafka brokers. Default: bootstrap.servers of --admin-config.")
  private @Nullable String servers;

  @Option(
      names = "--admin-config",
      paramLabel = "FILE",
      description = {
        "A Kafka user that may create topics: the directory 'admin' of 'init certificates', or a"
            + " file with client properties (security.protocol, ssl.*, sasl.*)."
      },
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path config;

  /**
   * Returns a role's Kafka settings, with the broker address and the credentials overridden by
   * these command-line options.
   *
   * @param adminCertificateDirectory the certificate directory to use without {@code
   *     --admin-config}; empty to keep the role's credentials
   * @throws CommandFailure with {@code USAGE} if a client property has a forbidden value
   */
  public KafkaSettings applyTo(KafkaSettings roleSettings, Optional<Path> adminCertificateDirectory)
      throws IOException, CommandFailure {
    KafkaAdminOptions merged = new KafkaAdminOptions();
    merged.config = config == null ? adminCertificateDirectory.orElse(null) : config;
    merged.servers =
        servers == null
            ? merged.properties().getOrDefault("bootstrap.servers", roleSettings.bootstrapServers())
            : servers;
    return merged.config == null
        ? roleSettings.withBootstrapServers(merged.servers)
        : merged.kafka().withTopics(roleSettings.topics());
  }

  /**
   * Returns the Kafka client settings that these options describe.
   *
   * @throws CommandFailure if there is no address, or a property has a forbidden value
   */
  public KafkaSettings kafka() throws IOException, CommandFailure {
    try {
      Map<String, String> properties = properties();
      // As in Kafka's own tools, --bootstrap-servers overrides the address in the properties file.
      @Nullable String serversInFile = properties.remove("bootstrap.servers");
      @Nullable String addresses = servers == null ? serversInFile : servers;
      if (addresses == null) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--bootstrap-servers is missing: name the Kafka brokers, or use an --admin-config file"
                + " with bootstrap.servers");
      }
      return new KafkaSettings(addresses, properties);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Whether these options name a Kafka cluster at all. */
  public boolean isGiven() {
    return servers != null || config != null;
  }

  private Map<String, String> properties() throws IOException {
    Map<String, String> properties = new TreeMap<>();
    if (config != null) {
      RootPathChecks.requireSafeContent(config);
    }
    if (config != null && Files.isDirectory(config)) {
      properties.putAll(RoleCertificateFiles.clientProperties(config));
    } else if (config != null) {
      Properties loaded = new Properties();
      try (Reader reader = Files.newBufferedReader(config)) {
        loaded.load(reader);
      }
      loaded.stringPropertyNames().forEach(name -> properties.put(name, loaded.getProperty(name)));
    }
    return properties;
  }
}
