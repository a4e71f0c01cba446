package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.model.digest.Hashes;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.TextSanitizer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Builds the record for {@link Topics#deadLetters} from an input record that the engine could not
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

  static ProducerRecord<String, byte[]> of(
      Topics topics, ConsumerRecord<String, byte[]> record, String reason) {
    Map<String, Object> ownHeaders = new LinkedHashMap<>();
    ownHeaders.put("sealift-reason", TextSanitizer.of(reason));
    ownHeaders.put("sealift-topic", record.topic());
    ownHeaders.put("sealift-partition", record.partition());
    ownHeaders.put("sealift-offset", record.offset());
    byte @Nullable [] key = RecordKeyDecoder.bytes(record).orElse(null);
    if (key != null) {
      ownHeaders.put("sealift-key-bytes", key.length);
    }
    byte @Nullable [] value = record.value();
    if (value != null) {
      ownHeaders.put("sealift-value-bytes", value.length);
      ownHeaders.put("sealift-value-sha256", Hashes.sha256Hex(value));
    }
    ownHeaders.put("sealift-headers-bytes", sizeOf(record.headers()));
    ProducerRecord<String, byte[]> deadLetter =
        new ProducerRecord<>(
            topics.deadLetters(),
            key == null ? null : new String(truncate(key, MAX_KEY_BYTES), UTF_8),
            value == null ? null : truncate(value, MAX_VALUE_BYTES));
    copyHeaders(record.headers(), ownHeaders, deadLetter);
    ownHeaders.forEach(
        (name, text) -> deadLetter.headers().add(name, text.toString().getBytes(UTF_8)));
    return deadLetter;
  }

  /**
   * Copies the failed record's headers to the dead letter, except those named in {@code
   * ownHeaders}, the dead letter's own headers. A header that does not fit is dropped, not
   * truncated, because a partial signature is useless.
   */
  private static void copyHeaders(
      Iterable<Header> headers,
      Map<String, Object> ownHeaders,
      ProducerRecord<String, byte[]> deadLetter) {
    int remainingBytes = MAX_HEADERS_BYTES;
    for (Header header : headers) {
      int size = sizeOf(header) + HEADER_FRAME_BYTES;
      if (size <= remainingBytes && !ownHeaders.containsKey(header.key())) {
        deadLetter.headers().add(header);
        remainingBytes -= size;
      }
    }
  }

  private static long sizeOf(Iterable<Header> headers) {
    long sum = 0;
    for (Header header : headers) {
      sum += sizeOf(header);
    }
    return sum;
  }

  private static int sizeOf(Header header) {
    byte @Nullable [] value = header.value();
    return header.key().getBytes(UTF_8).length + (value == null ? 0 : value.length);
  }

  private static byte[] truncate(byte[] bytes, int max) {
    return bytes.length <= max ? bytes : Arrays.copyOf(bytes, max);
  }
}
