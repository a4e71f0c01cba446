package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

class AdminFuturesTest {
  @Test
  void aThreadThatIsToldToStopSeesNoFailureOfItsClosedClient() {
    Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:1"));
    admin.close(Duration.ofSeconds(1));
    var answer = admin.describeTopics(List.of("sealift.directives")).allTopicNames();
    assertThatThrownBy(() -> AdminFutures.await(answer)).isInstanceOf(KafkaException.class);

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> AdminFutures.await(answer)).isInstanceOf(InterruptedException.class);
  }
}
