package io.sealift.cli.command.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.coordinator.problem.Receiver;
import io.sealift.coordinator.state.Webhook;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NotifyCommandsTest extends WithCoordinator {
  @BeforeEach
  void administer() {
    key = MemoryCoordinator.ADMINISTRATOR;
  }

  private String add(String url) {
    return json("notify add " + url).get("webhookId").asText();
  }

  @Test
  void aUrlIsAddedTestedAndRemovedButNeverShown() throws IOException {
    try (Receiver receiver = new Receiver()) {
      String id = add(receiver.url());
      assertThat(run("notify list").out()).contains(id, receiver.origin());
      assertThat(json("notify list").toString()).doesNotContain(Receiver.SECRET);
      assertThat(run("notify test " + id).out())
          .isEqualTo(id + " has accepted the message; check that your chat shows it\n");
      assertThat(receiver.paths).containsExactly("/hooks/" + Receiver.SECRET);
      receiver.status = 404;
      CliRun failed = run("notify test " + id);
      assertThat(failed.err()).contains("the test message failed: HTTP status 404");
      assertThat(failed.exitCode()).isNotZero();
      assertThat(run("notify remove " + id).exitCode()).isZero();
      assertThat(run("notify remove " + id).err()).contains("there is no " + id);
    }
  }

  @Test
  void aPrivateNtfyGetsItsPasswordWhichIsNeverShown() throws IOException {
    try (Receiver receiver = new Receiver()) {
      String id = add(receiver.url().replace("//", "//me:p%40ss@") + " --format ntfy");
      assertThat(run("notify test " + id).exitCode()).isZero();
      assertThat(receiver.logins).containsExactly("Basic bWU6cEBzcw==");
      assertThat(receiver.messages.get(0).asText()).isEqualTo("Sealift: this is a test message.");
      assertThat(run("notify list").out()).contains(receiver.origin(), "ntfy").doesNotContain("@");

      receiver.status = 403;
      receiver.answer = "p@ss is wrong";
      assertThat(run("notify test " + id).err())
          .contains("HTTP status 403; the receiver reports: \"[hidden] is wrong\"");
    }
  }

  @Test
  void onlyAnUnknownChatGetsAHintAboutTheFormat() {
    assertThat(run("notify add https://push.example/x").err()).contains("--format");
    assertThat(run("notify add https://ntfy.sh/x").err()).doesNotContain("--format");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:///s3cr3t",
        "https://me:s3cr3t#@chat/",
        "https://me:a@s3cr3t/b@chat/",
        "https://chat:70000/s3cr3t",
        "https://a..b/s3cr3t",
        "s3cr3t"
      })
  void aBadUrlIsRefusedAndNotRepeated(String url) {
    assertThat(run("notify add " + url).err()).contains("must be http").doesNotContain("s3cr3t");
  }

  @Test
  void aReleaseIsQueuedForEachUrl() {
    add("https://one.example/x");
    add("https://two.example/x");
    imported("web");
    assertThat(json("notify list").findValuesAsText("pendingEvents")).containsExactly("1", "1");
  }

  @Test
  void statusWarnsOfAFailingUrl() {
    engine.put(
        new Webhook(
            "wh-1",
            "https://chat",
            "sealed",
            List.of(),
            List.of(),
            Optional.of("no answer"),
            Optional.empty()));
    assertThat(run("status").out())
        .contains("Messages to https://chat fail: no answer.", "notify test wh-1");
  }
}
