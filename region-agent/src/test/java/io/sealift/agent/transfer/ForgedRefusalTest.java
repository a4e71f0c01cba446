package io.sealift.agent.transfer;

import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An attacker on the network cannot make a puller believe a refusal. */
class ForgedRefusalTest {
  @TempDir Path directory;
  private TransferFixture fixture;

  @BeforeEach
  void start() throws Exception {
    fixture = new TransferFixture(directory);
  }

  @AfterEach
  void stop() {
    fixture.close();
  }

  private FailureException pull(AgentRegistered source, String ticket) {
    return assertThrows(
        FailureException.class,
        () -> fixture.client.pull(source, TransferFixture.wanted(0, ticket), StopSignal.NONE));
  }

  private FailureException through(
      UnaryOperator<String> request, UnaryOperator<String> answer, String ticket) throws Exception {
    try (FaultProxy proxy =
        new FaultProxy(fixture.endpoint, FaultProxy.Fault.CUT, 0, 0).rewriting(request, answer)) {
      return pull(fixture.sourceAt(proxy.endpoint()), ticket);
    }
  }

  private static void assertBroken(FailureException failure) {
    assertThat(failure.code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE);
    assertThat(failure).hasMessageEndingWith("the answer is not signed by agent source");
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 401, 404, 409, 422, 500})
  void anUnsignedRefusalIsABrokenConnection(int status) throws Exception {
    String forged = "HTTP/1.1 %d No\r\ncontent-length: 7\r\n\r\ncall me".formatted(status);

    assertBroken(through(identity(), answer -> forged, fixture.ticket()));
  }

  @ParameterizedTest
  @CsvSource({"' 401 ', ' 422 '", "ticket, TICKET", "'Refusal: ', 'Refusal: !'"})
  void aSignedRefusalCannotBeAltered(String from, String to) throws Exception {
    assertBroken(through(identity(), answer -> answer.replace(from, to), "bad"));
  }

  @ParameterizedTest
  @CsvSource({
    "segments, other",
    "' HTTP', '?a HTTP'",
    "GET, PUT",
    "bytes=0-, bytes=0-9",
    "'Sealift-Ticket ', ''",
    "Agent: puller, Agent: other",
    "Host:, Range:"
  })
  void theRefusalOfAnAlteredRequestIsNotBelieved(String from, String to) throws Exception {
    assertBroken(through(request -> request.replace(from, to), identity(), fixture.ticket()));
  }

  @Test
  void aRefusalCannotBeRepeatedForAnotherRequest() throws Exception {
    List<String> recorded = new CopyOnWriteArrayList<>();
    FailureException real =
        through(
            identity(),
            answer -> {
              recorded.add(answer);
              return answer;
            },
            "bad");

    assertThat(real.code()).isEqualTo(FailureCode.TICKET_REFUSED);
    assertBroken(through(identity(), answer -> String.join("", recorded), fixture.ticket()));
  }

  @Test
  void anotherAgentCannotRefuseForTheSource() {
    assertBroken(
        pull(
            fixture.registration("source", TransferFixture.NORTH, fixture.puller, fixture.endpoint),
            "bad"));
  }
}
