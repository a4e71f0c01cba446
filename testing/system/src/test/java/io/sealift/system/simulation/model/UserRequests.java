package io.sealift.system.simulation.model;

import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.model.AccountId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.signature.KafkaRecordSignature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes the users' requests straight to the engine's topics, late and more than once. Like a
 * client, it repeats a request that has no answer.
 */
final class UserRequests {
  private static final JsonMessageCodec<CommandMessage> COMMANDS =
      JsonMessageCodec.of(CommandMessage.class);

  /** A record for the engine. */
  sealed interface Input {}

  record FromApi(CommandMessage message) implements Input {}

  record FromKafka(AccountId account, CopyRequest request) implements Input {}

  final Set<Input> sent = new LinkedHashSet<>();
  boolean isKafkaRequestAccepted;
  private final CheckedCluster cluster;
  private final Map<AccountId, AccessKey> keys = new HashMap<>();
  private final Map<String, Input> open = new LinkedHashMap<>();
  private final Map<String, CommandMessage> commands = new HashMap<>();

  UserRequests(CheckedCluster cluster) {
    this.cluster = cluster;
  }

  void createAccount(String name) {
    var created =
        call(
            AccountApi.CREATE_ACCOUNT,
            new AccountApi.NewAccount(name, Optional.of(AccountRole.OPERATOR)));
    keys.put(new AccountId(name), new AccessKey(created.accessKeyId(), created.accessKeySecret()));
  }

  /** Returns the id of a new key, which no user needs. */
  String addAccessKey(AccountId account) {
    return call(
            AccountApi.CREATE_ACCESS_KEY.of(account),
            new AccountApi.AccessKeyRequest(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false))
        .accessKeyId();
  }

  private <Q, A> A call(ApiRoute<Q, A> route, Q request) {
    try {
      return cluster.office.call(route, request);
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  AccessKey key(AccountId account) {
    return Objects.requireNonNull(keys.get(account));
  }

  void send(Input input) {
    send(input, cluster.between(5, 300));
  }

  void send(Input input, int delayMillis) {
    if (sent.add(input)) {
      open.put(name(input), input);
      repeatUntilAnswered(input);
    }
    cluster.after(delayMillis, () -> append(input));
    if (cluster.faulty() && cluster.simulation.chance(10)) {
      cluster.after(cluster.between(5, 20_000), () -> append(input));
    }
  }

  private static String name(Input input) {
    return input instanceof FromKafka kafka
        ? kafka.account() + "/" + kafka.request().requestToken()
        : ((FromApi) input).message().commandId();
  }

  /** The engine ignores a command that has waited for ten seconds. */
  private void repeatUntilAnswered(Input input) {
    cluster.after(
        12_000,
        () -> {
          if (open.containsKey(name(input))) {
            append(input);
            repeatUntilAnswered(input);
          }
        });
  }

  private void append(Input input) {
    if (cluster.roles.broker().isReachableFrom(cluster.user)) {
      cluster
          .roles
          .broker()
          .append(
              input instanceof FromApi api
                  ? new ProducerRecord<>(
                      Topics.DEFAULT.commands(), name(input), COMMANDS.encode(api.message()))
                  : signed((FromKafka) input));
    }
  }

  private ProducerRecord<String, byte[]> signed(FromKafka input) {
    AccessKey key = key(input.account());
    byte[] value = JsonMessageCodec.of(CopyRequest.class).encode(input.request());
    // A coordinator refuses a date that is far from its own clock, which may be wrong.
    String date =
        cluster
            .simulation
            .pick(cluster.coordinators)
            .process()
            .instant()
            .truncatedTo(ChronoUnit.SECONDS)
            .toString();
    String signature =
        KafkaRecordSignature.sign(
            key.secret(), Topics.DEFAULT.copyRequests(), key.id(), date, value);
    var record = new ProducerRecord<>(Topics.DEFAULT.copyRequests(), name(input), value);
    record
        .headers()
        .add(KafkaRecordSignature.ACCESS_KEY_ID, key.id().getBytes(StandardCharsets.UTF_8))
        .add(KafkaRecordSignature.DATE, date.getBytes(StandardCharsets.UTF_8))
        .add(KafkaRecordSignature.SIGNATURE, signature.getBytes(StandardCharsets.UTF_8));
    return record;
  }

  /** Notes the commands of users and coordinators, and the engine's answers. */
  void observe(ConsumerRecord<String, byte[]> record) {
    if (record.value() == null) {
      return;
    }
    try {
      if (record.topic().equals(Topics.DEFAULT.commands())) {
        commands.put(record.key(), COMMANDS.decode(record.value()));
      } else if (record.topic().equals(Topics.DEFAULT.journal())
          && record.key().startsWith(CommandOutcome.KIND)) {
        open.remove(record.key().substring(CommandOutcome.KIND.length()));
      } else if (record.topic().equals(Topics.DEFAULT.jobEvents())) {
        JobEventMessage event =
            StrictJson.mapper().readValue(record.value(), JobEventMessage.class);
        cluster.model.expect(event);
        if (event.type().equals("io.sealift.job.accepted")
            || event.type().equals(JobEventMessage.REFUSAL_TYPE)) {
          Input answered =
              open.remove(event.data().get("account") + "/" + event.data().get("requestToken"));
          isKafkaRequestAccepted |=
              answered != null && !event.type().equals(JobEventMessage.REFUSAL_TYPE);
        }
      }
    } catch (IOException | MessageFormatException e) {
      throw new AssertionError("cannot read " + record, e);
    }
  }

  CommandMessage commandOf(CommandOutcome outcome) {
    return Optional.ofNullable(commands.get(outcome.commandId()))
        .orElseThrow(() -> new AssertionError("R3: nobody asked " + outcome));
  }

  List<String> unanswered() {
    return open.values().stream().map(input -> "R2: unanswered " + input).toList();
  }
}
