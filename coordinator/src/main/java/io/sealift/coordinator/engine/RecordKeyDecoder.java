package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.sealift.model.digest.Hashes;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Reads the key of an input record as the bytes that its sender wrote. Keys need not be text. The
 * engine's consumer decodes them as ISO 8859-1, which maps each byte to one character, so no byte
 * is lost.
 */
final class RecordKeyDecoder {
  static final Map<String, Object> CONSUMER_PROPERTIES =
      Map.of("key.deserializer.encoding", ISO_8859_1.name());

  private RecordKeyDecoder() {}

  /** Returns the position of the record: {@code sealift.commands-0@17}. */
  static String position(ConsumerRecord<?, ?> record) {
    return "%s-%d@%d".formatted(record.topic(), record.partition(), record.offset());
  }

  static Optional<byte[]> bytes(ConsumerRecord<String, byte[]> record) {
    return Optional.ofNullable(record.key()).map(key -> key.getBytes(ISO_8859_1));
  }

  static Optional<String> sha256(ConsumerRecord<String, byte[]> record) {
    return bytes(record).map(Hashes::sha256Hex);
  }
}
