package io.sealift.system.process;

import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.apache.kafka.tools.AclCommand;
import org.apache.kafka.tools.ConfigCommand;
import org.apache.kafka.tools.ConsoleProducer;
import org.apache.kafka.tools.TopicCommand;
import org.apache.kafka.tools.consumer.ConsoleConsumer;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;

/** Kafka's own console tools, under the names of their scripts. */
public final class KafkaTools {
  private static final Map<String, String> MAIN_CLASSES =
      Map.of(
          "acls",
          AclCommand.class.getName(),
          "configs",
          ConfigCommand.class.getName(),
          "console-consumer",
          ConsoleConsumer.class.getName(),
          "console-producer",
          ConsoleProducer.class.getName(),
          "share-groups",
          ShareGroupCommand.class.getName(),
          "topics",
          TopicCommand.class.getName());

  private KafkaTools() {}

  /** Creates the scripts in the directory, and returns a place that finds them. */
  public static Workplace install(Path directory, Map<String, String> environment)
      throws IOException {
    for (Map.Entry<String, String> tool : MAIN_CLASSES.entrySet()) {
      Path script =
          Files.writeString(
              directory.resolve("kafka-%s.sh".formatted(tool.getKey())),
              """
              #!/bin/sh
              exec '%s/bin/java' -Xmx128m -XX:+UseSerialGC %s -cp '%s' %s "$@"
              """
                  .formatted(
                      System.getProperty("java.home"),
                      String.join(" ", QuickStart.options()),
                      System.getProperty("java.class.path"),
                      tool.getValue()));
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
    return new Workplace(directory, environment);
  }

  /**
   * Writes the client settings of docs/reference/kafka.md for the role with this directory of
   * certificates.
   */
  public static void writeSettings(Path file, Path certificates) throws IOException {
    Files.writeString(
        file,
        PageCommands.find(
            "reference/kafka.md",
            "ssl.keystore.type",
            "kafka.client.",
            "",
            "tls/coordinator",
            certificates));
  }
}
