package io.sealift.net.kafka;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Keeps the registry of agents up to date from the agents' registrations. */
public final class AgentRegistrationListener extends AgeAwareRecordHandler {
  private final RegionMessageDecoder<AgentMessage> decoder =
      RegionMessageDecoder.of(AgentMessage.class);
  private final SiteTokenBucket bucket = SiteTokenBucket.ofRecords();
  private final AgentRegistry agents;
  private final InstantSource monotonicClock;
  private UnaryOperator<AgentRegistered> correction = UnaryOperator.identity();
  private BiConsumer<AgentMessage, Instant> observer = (message, sentAt) -> {};

  /**
   * Listens to the agents of all regions.
   *
   * @param monotonicClock a monotonic clock, for the registration times that are stored in {@code
   *     agents}
   * @param clock this machine's wall clock, for the age of records written before the reader
   *     started
   */
  public AgentRegistrationListener(
      AgentRegistry agents, InstantSource monotonicClock, InstantSource clock) {
    super(clock);
    this.agents = agents;
    this.monotonicClock = monotonicClock;
  }

  /**
   * Adds an observer that receives every agent message with the estimated time of its sending, and
   * returns this listener. Must be called before the first record.
   */
  public AgentRegistrationListener withObserver(
      BiConsumer<AgentMessage, Instant> additionalObserver) {
    observer = observer.andThen(additionalObserver);
    return this;
  }

  /**
   * Makes the registry and the observers receive each registration as the function returns it, and
   * returns this listener. Must be called before the first record.
   */
  public AgentRegistrationListener withCorrection(UnaryOperator<AgentRegistered> function) {
    correction = function;
    return this;
  }

  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    if (!bucket.tryAdmit(record)) {
      return;
    }
    Instant sentAt = monotonicClock.instant().minus(ageOf(record));
    try {
      if (record.value() == null) {
        agents.unregister(RegionMessageDecoder.agent(record));
        return;
      }
      boolean hasOtherProtocol = noteProtocol(record, sentAt);
      AgentMessage message = decoder.decode(record);
      // An agent with another protocol must not join. Its other messages still count, because the
      // topic stores them: for example, where hosts find the site, and the backup of its key ring.
      if (hasOtherProtocol
          && (message instanceof AgentRegistered || message instanceof AgentMessage.IdClaimed)) {
        return;
      }
      if (!hasOtherProtocol) {
        agents.recordSameProtocol(new QualifiedAgentId(message.region(), message.agentId()));
      }
      if (message instanceof AgentRegistered registration) {
        AgentRegistered agent = correction.apply(registration);
        agents.recordRegistration(agent, sentAt);
        message = agent;
      }
      observer.accept(message, sentAt);
    } catch (MessageFormatException e) {
      // Log nothing here: the engine reads the same record, and warns if it is malformed.
    }
  }

  /** The fields of an agent's messages that no protocol changes. */
  private record Sender(AgentId agentId, Optional<ProgramRelease> program) {}

  /** Tells the registry if the record's sender has another protocol, and returns whether it has. */
  private boolean noteProtocol(ConsumerRecord<String, byte[]> record, Instant sentAt)
      throws MessageFormatException {
    Optional<ProtocolVersion.Mismatch> mismatch = JsonMessageCodec.findMismatch(record.value());
    if (mismatch.isPresent()) {
      Sender sender = JsonMessageCodec.decodePartially(record.value(), Sender.class);
      agents.recordOtherProtocol(
          new QualifiedAgentId(Topics.regionOf(record.topic()), sender.agentId()),
          mismatch.get().protocol(),
          sender.program(),
          sentAt);
    }
    return mismatch.isPresent();
  }
}
