package io.sealift.system.process;

import io.sealift.app.broker.EmbeddedKafka;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** A Kafka broker as a process of its own: its directory and port are the arguments. */
public final class KafkaMain {
  private KafkaMain() {}

  public static void main(String[] arguments) throws InterruptedException {
    EmbeddedKafka kafka = new EmbeddedKafka(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
    System.out.println("ready " + kafka.bootstrapServers());
    new CountDownLatch(1).await();
  }
}
