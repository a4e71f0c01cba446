package io.sealift.app.broker;

import io.sealift.cli.argument.PathConverter;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.security.authority.RoleCertificate;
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

/** The options of commands that change Kafka: its address and the access rights. */
public final class KafkaOptions {
  @Option(
      names = "--bootstrap-servers",
      paramLabel = "HOST:PORT,...",
      description = "Addresses of the Kafka brokers. Default: bootstrap.servers of --admin-config.")
  private @Nullable String servers;

  @Option(
      names = "--admin-config",
      paramLabel = "FILE",
      description = {
        "The rights of a Kafka super user: the directory 'admin' of 'init certificates', or a file"
            + " with client properties (security.protocol, ssl.*)."
      },
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path config;

  /**
   * Returns the settings of a role, with the address and the rights that the options name.
   *
   * @param rights the rights if the options name none; empty for those of the role
   * @throws CommandFailure with {@code USAGE} if a client property has a forbidden value
   */
  public KafkaSettings applyTo(KafkaSettings role, Optional<Path> rights)
      throws IOException, CommandFailure {
    KafkaOptions all = new KafkaOptions();
    all.config = config == null ? rights.orElse(null) : config;
    all.servers =
        servers == null
            ? all.properties().getOrDefault("bootstrap.servers", role.bootstrapServers())
            : servers;
    return all.config == null ? role.at(all.servers) : all.kafka();
  }

  /**
   * The settings of all clients.
   *
   * @throws CommandFailure if there is no address, or a property has a forbidden value
   */
  public KafkaSettings kafka() throws IOException, CommandFailure {
    try {
      Map<String, String> properties = properties();
      // As in Kafka's own tools, the option wins. The file of 'sealift up' has an address.
      @Nullable String inFile = properties.remove("bootstrap.servers");
      @Nullable String addresses = servers == null ? inFile : servers;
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

  private Map<String, String> properties() throws IOException {
    Map<String, String> properties = new TreeMap<>();
    if (config != null) {
      RootPathChecks.requireSafeContent(config);
    }
    if (config != null && Files.isDirectory(config)) {
      properties.putAll(RoleCertificate.clientProperties(config));
    } else if (config != null) {
      Properties read = new Properties();
      try (Reader reader = Files.newBufferedReader(config)) {
        read.load(reader);
      }
      read.stringPropertyNames().forEach(name -> properties.put(name, read.getProperty(name)));
    }
    return properties;
  }
}
