package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.security.signature.Hashes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Builds the record for {@link Topics#DEAD_LETTERS} from an input record that the engine could not
 * process. The record may come from anyone, so value, key and headers are shortened. A dead letter
 * has at most {@link #MAX_BYTES}, which every broker accepts.
 */
final class DeadLetterFactory {
  static final int MAX_BYTES = 80 << 10;
  static final int MAX_VALUE_BYTES = 64 << 10;
  private static final int MAX_KEY_BYTES = 1 << 10;
  private static final int MAX_HEADERS_BYTES = 8 << 10;
  private static final int HEADER_FRAME_BYTES = 10;

  private DeadLetterFactory() {}

  static ProducerRecord<String, byte[]> of(ConsumerRecord<String, byte[]> record, String reason) {
    Map<String, Object> ours = new LinkedHashMap<>();
    ours.put("sealift-reason", TextSanitizer.of(reason));
    ours.put("sealift-topic", record.topic());
    ours.put("sealift-partition", record.partition());
    ours.put("sealift-offset", record.offset());
    byte @Nullable [] key = RecordKeyDecoder.bytes(record).orElse(null);
    if (key != null) {
      ours.put("sealift-key-bytes", key.length);
    }
    byte @Nullable [] value = record.value();
    if (value != null) {
      ours.put("sealift-value-bytes", value.length);
      ours.put("sealift-value-sha256", Hashes.sha256Hex(value));
    }
    ours.put("sealift-headers-bytes", bytes(record.headers()));
    ProducerRecord<String, byte[]> letter =
        new ProducerRecord<>(
            Topics.DEAD_LETTERS,
            key == null ? null : new String(cut(key, MAX_KEY_BYTES), UTF_8),
            value == null ? null : cut(value, MAX_VALUE_BYTES));
    keep(record.headers(), ours, letter);
    ours.forEach((name, text) -> letter.headers().add(name, text.toString().getBytes(UTF_8)));
    return letter;
  }

  /**
   * Copies the failed record's headers to the dead letter, except those named in {@code ours}, the
   * dead letter's own headers. A header that does not fit is dropped, not truncated, because a
   * partial signature is useless.
   */
  private static void keep(
      Iterable<Header> headers, Map<String, Object> ours, ProducerRecord<String, byte[]> letter) {
    int room = MAX_HEADERS_BYTES;
    for (Header header : headers) {
      int size = bytes(header) + HEADER_FRAME_BYTES;
      if (size <= room && !ours.containsKey(header.key())) {
        letter.headers().add(header);
        room -= size;
      }
    }
  }

  private static long bytes(Iterable<Header> headers) {
    long sum = 0;
    for (Header header : headers) {
      sum += bytes(header);
    }
    return sum;
  }

  private static int bytes(Header header) {
    byte @Nullable [] value = header.value();
    return header.key().getBytes(UTF_8).length + (value == null ? 0 : value.length);
  }

  private static byte[] cut(byte[] bytes, int most) {
    return bytes.length <= most ? bytes : Arrays.copyOf(bytes, most);
  }
}
