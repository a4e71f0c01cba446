package io.sealift.net.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegionMessageDecoderTest {
  private static final RegionId NORTH = new RegionId("north");
  private static final String INVENTORY =
      "{\"version\":1,\"type\":\"store-inventory\",\"agentId\":\"a-1\",\"region\":\"north\",\"uncommitted\":[]}";
  private final RegionMessageDecoder<ReportMessage> codec =
      RegionMessageDecoder.of(ReportMessage.class);

  private static ConsumerRecord<String, byte[]> record(String topic, @Nullable String value) {
    return new ConsumerRecord<>(topic, 0, 7, "a-1", value == null ? null : value.getBytes(UTF_8));
  }

  @Test
  void aMessageSpeaksForTheRegionOfItsTopic() throws Exception {
    assertThat(codec.decode(record(Topics.DEFAULT.reports(NORTH), INVENTORY)).region())
        .isEqualTo(NORTH);
  }

  @Test
  void aMessageThatSpeaksForAnotherRegionIsRefused() {
    assertThatThrownBy(() -> codec.decode(record("sealift.reports.south", INVENTORY)))
        .isInstanceOf(MessageFormatException.class)
        .hasMessage("region: an agent of south cannot send messages for north");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sealift.directives", "sealift.reports", "sealift.reports.", "other"})
  void aTopicOfNoRegionProvesNothing(String topic) {
    assertThatThrownBy(() -> codec.decode(record(topic, INVENTORY)))
        .isInstanceOf(MessageFormatException.class);
  }

  @Test
  void anAgentIsNamedByItsTopicAndItsKey() throws Exception {
    assertThat(RegionMessageDecoder.agent(record(Topics.DEFAULT.agents(NORTH), null)))
        .isEqualTo(new QualifiedAgentId(NORTH, new AgentId("a-1")));
  }
}
