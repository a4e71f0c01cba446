package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.digest.Hashes;
import io.sealift.net.kafka.Topics;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeadLetterFactoryTest {
  private static ConsumerRecord<String, byte[]> record(
      @Nullable String key, byte @Nullable [] value) {
    return new ConsumerRecord<>("sealift.commands", 2, 17, key, value);
  }

  private static Map<String, String> headers(ProducerRecord<String, byte[]> letter) {
    Map<String, String> headers = new TreeMap<>();
    for (Header header : letter.headers()) {
      assertThat(headers.put(header.key(), new String(header.value(), UTF_8))).isNull();
    }
    return headers;
  }

  @Test
  void aSmallRecordIsKeptWhole() {
    ConsumerRecord<String, byte[]> record = record("a key", new byte[] {1, 2, 3});
    record.headers().add("theirs", "as sent".getBytes(UTF_8));
    record.headers().add("sealift-reason", "forged".getBytes(UTF_8));

    ProducerRecord<String, byte[]> letter =
        DeadLetterFactory.of(Topics.DEFAULT, record, "a reason");

    assertThat(letter.topic()).isEqualTo("sealift.dead-letters");
    assertThat(letter.key()).isEqualTo("a key");
    assertThat(letter.value()).isEqualTo(record.value());
    assertThat(headers(letter))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                "theirs", "as sent",
                "sealift-reason", "a reason",
                "sealift-topic", "sealift.commands",
                "sealift-partition", "2",
                "sealift-offset", "17",
                "sealift-key-bytes", "5",
                "sealift-value-bytes", "3",
                "sealift-value-sha256", Hashes.sha256Hex(record.value()),
                "sealift-headers-bytes", "33"));
  }

  @Test
  void whateverWasSentTheLetterIsSmall() {
    byte[] value = new byte[8 << 20];
    Arrays.fill(value, (byte) 'v');
    String bytesThatAreNoText = new String(new byte[] {(byte) 0xff}, ISO_8859_1);
    ConsumerRecord<String, byte[]> record = record(bytesThatAreNoText.repeat(1 << 20), value);
    record.headers().add("large", new byte[1 << 20]);
    for (int i = 0; i < 10_000; i++) {
      record.headers().add(Integer.toString(i), new byte[i % 10]);
    }

    ProducerRecord<String, byte[]> letter =
        DeadLetterFactory.of(Topics.DEFAULT, record, "€".repeat(1 << 20));

    assertThat(bytesOnTheWire(letter)).isLessThanOrEqualTo(DeadLetterFactory.MAX_BYTES);
    assertThat(letter.value()).isEqualTo(Arrays.copyOf(value, DeadLetterFactory.MAX_VALUE_BYTES));
    assertThat(headers(letter))
        .doesNotContainKey("large")
        .containsEntry("0", "")
        .containsEntry("sealift-key-bytes", "1048576")
        .containsEntry("sealift-value-bytes", "8388608")
        .containsEntry("sealift-value-sha256", Hashes.sha256Hex(value));
  }

  /** Kafka writes a length of up to five bytes before each part. */
  private static int bytesOnTheWire(ProducerRecord<String, byte[]> letter) {
    int size = 100 + letter.key().getBytes(UTF_8).length + letter.value().length;
    for (Header header : letter.headers()) {
      size += header.key().getBytes(UTF_8).length + header.value().length + 10;
    }
    return size;
  }

  @Test
  void aRecordWithoutKeyAndValueIsALetterToo() {
    ProducerRecord<String, byte[]> letter =
        DeadLetterFactory.of(Topics.DEFAULT, record(null, null), "no value");

    assertThat(letter.key()).isNull();
    assertThat(letter.value()).isNull();
    assertThat(headers(letter)).containsEntry("sealift-offset", "17");
  }
}
