package io.sealift.cli.command.account;

import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.ClientSettings;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.AccountApi.KafkaCredentials;
import io.sealift.protocol.api.AccountApi.NewAccessKey;
import io.sealift.runtime.config.Loopback;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.GitIgnore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The option {@code --kafka DIR}: writes a new access key, its certificate and client settings for
 * a Kafka producer.
 */
final class KafkaProducerFiles {
  @Option(
      names = "--kafka",
      paramLabel = "DIR",
      description =
          "Make a copy key for a Kafka producer: write it to this new directory, with a certificate"
              + " and the settings for Java clients and librdkafka.")
  private @Nullable Path directory;

  @Mixin private LoginPrinter loginPrinter = new LoginPrinter();

  boolean isRequested() {
    return directory != null;
  }

  /**
   * Returns the {@code kafka} field of the request that creates the access key: true with {@code
   * --kafka DIR}, and otherwise false. First checks that DIR is usable, because the coordinator
   * returns the key's secret only once.
   */
  boolean request() throws IOException, CommandFailure {
    if (directory == null) {
      loginPrinter.requireWritable();
      return false;
    }
    if (loginPrinter.hasFile()) {
      throw CommandFailure.usage("--kafka and --output: use only one of them");
    }
    boolean exists = Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
    if (exists && !(Files.isDirectory(directory) && Directories.list(directory).isEmpty())) {
      throw CommandFailure.usage(
          "--kafka: %s exists; name a new or empty directory".formatted(directory));
    }
    Path targetDirectory = exists ? directory : Directories.parentOf(directory);
    if (!Files.isDirectory(targetDirectory) || !Files.isWritable(targetDirectory)) {
      throw CommandFailure.usage(
          "--kafka: %s is no directory that you can write; name another one"
              .formatted(targetDirectory));
    }
    return true;
  }

  /**
   * Hands a new access key to the user: as files in the {@code --kafka} directory, or else as a
   * printed login. Returns extra fields for the {@code --json} output.
   */
  Map<String, String> deliver(
      NewAccessKey newKey,
      boolean hasScope,
      ClientSettings settings,
      CommandOutput commandOutput,
      UserMessages messages)
      throws IOException {
    if (directory == null) {
      return loginPrinter.print(newKey, hasScope, settings, commandOutput, messages);
    }
    KafkaCredentials kafka =
        newKey
            .kafka()
            .orElseThrow(
                () -> new IOException("the coordinator has sent no certificate for Kafka"));
    try {
      Directories.createPrivate(directory);
      Map<String, String> files = files(newKey, kafka);
      GitIgnore.add(directory, files.keySet());
      for (var file : files.entrySet()) {
        AtomicFile.writePrivate(directory.resolve(file.getKey()), file.getValue());
      }
    } catch (IOException e) {
      throw LoginPrinter.saveFailure(newKey, directory, e);
    }
    commandOutput.line(newKey.accessKeyId());
    messages.accept(
        "Wrote this access key and the settings for Kafka to %s. Keep them secret."
            .formatted(directory));
    messages.accept("  brokers   " + kafka.bootstrapServers());
    messages.accept("  requests  " + kafka.requestTopic());
    messages.accept("  events    " + String.join(", ", kafka.eventTopics()));
    messages.accept(
        kafka
            .grantCommand()
            .map(command ->
                "Add the login of a Kafka user to the settings, and give that user its ACLs: "
                    + command)
            .orElse("To try them, run in that directory: kcat -F librdkafka.properties -L"));
    if (kafka.grantCommand().isEmpty()
        && !Loopback.isLoopback(kafka.bootstrapServers().replaceFirst(":\\d+(,.*)?$", ""))) {
      messages.accept(
          "If the head office has the built-in Kafka, open its port there once: sealift server init"
              + " --host HOST --set broker.bind-host=0.0.0.0");
    }
    return Map.of("directory", directory.toString());
  }

  /**
   * Returns the contents of the producer's files, by file name. They contain no absolute paths, so
   * the directory can move to the producer's machine.
   */
  private static Map<String, String> files(NewAccessKey newKey, KafkaCredentials kafka) {
    boolean hasCertificate = kafka.grantCommand().isEmpty();
    String consumerGroup = kafka.consumerGroupPrefix() + 1;
    String common =
        """
        bootstrap.servers=%s
        # A consumer's group.id must start with %s, and differ for each instance
        %s
        """
            .formatted(
                kafka.bootstrapServers(),
                kafka.consumerGroupPrefix(),
                hasCertificate
                    ? "security.protocol=SSL"
                    : "# Add security.protocol, and the login of this producer's Kafka user.");
    String javaSettings =
        """
        ssl.truststore.type=PEM
        ssl.truststore.certificates=%s
        ssl.keystore.type=PEM
        ssl.keystore.certificate.chain=%s
        ssl.keystore.key=%s
        """
            .formatted(
                oneLine(kafka.authorities()),
                oneLine(kafka.certificate()),
                oneLine(kafka.privateKey()));
    String librdkafka =
        """
        ssl.endpoint.identification.algorithm=https
        # Start the client in this directory, or make these paths absolute.
        ssl.ca.location=ca.pem
        ssl.certificate.location=tls.pem
        ssl.key.location=tls.key
        """;
    String accessKeyFile =
        """
        SEALIFT_ACCESS_KEY_ID=%s
        SEALIFT_ACCESS_KEY_SECRET=%s
        REQUEST_TOPIC=%s
        EVENT_TOPICS=%s
        CONSUMER_GROUP=%s
        """
            .formatted(
                newKey.accessKeyId(),
                newKey.accessKeySecret(),
                kafka.requestTopic(),
                String.join(",", kafka.eventTopics()),
                consumerGroup);
    Map<String, String> files = new HashMap<>();
    files.put(ClientSettings.FILE, accessKeyFile);
    files.put(
        "java.properties",
        "%sgroup.id=%s\nisolation.level=read_committed\n%s"
            .formatted(common, consumerGroup, hasCertificate ? javaSettings : ""));
    files.put("librdkafka.properties", common + (hasCertificate ? librdkafka : ""));
    if (hasCertificate) {
      files.putAll(
          Map.of(
              "ca.pem",
              kafka.authorities(),
              "tls.pem",
              kafka.certificate(),
              "tls.key",
              kafka.privateKey()));
    }
    return files;
  }

  private static String oneLine(String pem) {
    return pem.replace("\n", "\\n");
  }
}
