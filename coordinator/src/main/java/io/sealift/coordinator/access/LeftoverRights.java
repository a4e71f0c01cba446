package io.sealift.coordinator.access;

import io.sealift.net.kafka.KafkaRole;
import io.sealift.protocol.api.Remedy;
import java.util.Optional;

/**
 * A site or a producer that Sealift has locked out, but whose Kafka user still has rights that only
 * an operator can end.
 *
 * @param firstStep present while the journal has the suspended region or the disabled access key.
 *     It must go first, because the coordinator creates its topics again
 * @param command ends the rights
 */
public record LeftoverRights(KafkaRole role, Optional<Remedy> firstStep, Remedy command) {}
