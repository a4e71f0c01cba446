package io.sealift.net.kafka;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.MessageFromRegion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of agents. Brokers let only a region's agents write to that region's topics.
 * So the topic proves the region, and a message that names another region is refused. Safe for use
 * by many threads.
 *
 * @param <M> the family of messages
 */
public final class RegionMessageDecoder<M extends MessageFromRegion> {
  /**
   * The largest record that is parsed, because parsing JSON needs 30 times its size in memory.
   * Every broker accepts this size, and agents' messages are much smaller.
   */
  private static final int MAX_BYTES = 1 << 20;

  private final JsonMessageCodec<M> codec;

  private RegionMessageDecoder(JsonMessageCodec<M> codec) {
    this.codec = codec;
  }

  public static <M extends MessageFromRegion> RegionMessageDecoder<M> of(Class<M> messageType) {
    return new RegionMessageDecoder<>(JsonMessageCodec.lenient(messageType));
  }

  /**
   * Reads a record's message.
   *
   * @throws MessageFormatException if there is no valid message, or if it names another region than
   *     the topic
   */
  public M decode(ConsumerRecord<String, byte[]> record) throws MessageFormatException {
    byte @Nullable [] value = record.value();
    if (value == null) {
      throw new MessageFormatException("record has no value");
    }
    if (value.length > MAX_BYTES) {
      throw new MessageFormatException(
          "record has %d bytes, at most %d are read".formatted(value.length, MAX_BYTES));
    }
    RegionId topicRegion = topicRegion(record);
    M message = codec.decode(value);
    if (!message.region().equals(topicRegion)) {
      throw new MessageFormatException(
          "region: an agent of %s cannot send messages for %s"
              .formatted(topicRegion, message.region()));
    }
    return message;
  }

  /**
   * Whether an agent with another protocol has written the record. Such an agent counts as offline,
   * so its reports decide nothing.
   */
  public static boolean hasOtherProtocol(ConsumerRecord<String, byte[]> record) {
    return record.value() != null && JsonMessageCodec.findMismatch(record.value()).isPresent();
  }

  /**
   * Returns the agent that a record's key names, in the topic's region.
   *
   * @throws MessageFormatException if the key is not an agent id
   */
  public static QualifiedAgentId agent(ConsumerRecord<String, byte[]> record)
      throws MessageFormatException {
    try {
      return new QualifiedAgentId(topicRegion(record), new AgentId(String.valueOf(record.key())));
    } catch (IllegalArgumentException e) {
      throw new MessageFormatException("key: " + e.getMessage(), e);
    }
  }

  private static RegionId topicRegion(ConsumerRecord<String, byte[]> record)
      throws MessageFormatException {
    try {
      return Topics.regionOf(record.topic());
    } catch (IllegalArgumentException e) {
      throw new MessageFormatException(String.valueOf(e.getMessage()), e);
    }
  }
}
