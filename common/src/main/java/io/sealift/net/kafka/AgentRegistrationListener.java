package io.sealift.net.kafka;

import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Keeps the registry of agents up to date from the agents' registrations. */
public final class AgentRegistrationListener extends AgeAwareRecordHandler {
  private final RegionMessageDecoder<AgentMessage> codec =
      RegionMessageDecoder.of(AgentMessage.class);
  private final SiteTokenBucket budget = SiteTokenBucket.ofRecords();
  private final AgentRegistry agents;
  private final InstantSource steady;
  private UnaryOperator<AgentRegistered> correction = UnaryOperator.identity();
  private BiConsumer<AgentMessage, Instant> observer = (message, at) -> {};

  /**
   * Listens to the agents of all regions.
   *
   * @param steady a monotonic clock, for the registration times that are stored in {@code agents}
   * @param clock this machine's wall clock, for the age of records written before the reader
   *     started
   */
  public AgentRegistrationListener(
      AgentRegistry agents, InstantSource steady, InstantSource clock) {
    super(clock);
    this.agents = agents;
    this.steady = steady;
  }

  /**
   * Adds an observer that receives every agent message with the estimated time of its sending, and
   * returns this listener. Must be called before the first record.
   */
  public AgentRegistrationListener observedBy(BiConsumer<AgentMessage, Instant> other) {
    observer = observer.andThen(other);
    return this;
  }

  /**
   * Makes the registry and the observers receive each registration as the function returns it, and
   * returns this listener. Must be called before the first record.
   */
  public AgentRegistrationListener correctedBy(UnaryOperator<AgentRegistered> function) {
    correction = function;
    return this;
  }

  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    if (!budget.admits(record)) {
      return;
    }
    Instant at = steady.instant().minus(ageOf(record));
    try {
      if (record.value() == null) {
        agents.left(RegionMessageDecoder.agent(record));
        return;
      }
      AgentMessage message = codec.decode(record);

      if (message instanceof AgentRegistered claimed) {
        AgentRegistered agent = correction.apply(claimed);
        agents.recordRegistration(agent, at);
        message = agent;
      }
      observer.accept(message, at);
    } catch (MessageFormatException e) {
      // Log nothing here: the engine reads the same record, and warns if it is malformed.
      e.newer()
          .ifPresent(why -> agents.recordNewerRelease(Topics.regionOf(record.topic()), why, at));
    }
  }
}
