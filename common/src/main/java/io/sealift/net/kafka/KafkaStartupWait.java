package io.sealift.net.kafka;

import io.sealift.model.Causes;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.tls.ReloadingCertificate;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import javax.security.auth.login.LoginException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits indefinitely for Kafka while a coordinator or agent starts. Logs each new reason for the
 * wait once.
 *
 * @param reasonListener a callback that receives each logged reason
 */
public record KafkaStartupWait(KafkaSettings kafka, Consumer<String> reasonListener) {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaStartupWait.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The first Kafka request of a starting process, which is retried until it succeeds. */
  @FunctionalInterface
  public interface Request {
    void send(Admin admin) throws InterruptedException;
  }

  /** Returns when a broker answers. */
  public void awaitReachable() throws InterruptedException {
    retryUntilSuccess(admin -> AdminFutures.await(admin.describeCluster().nodes()));
  }

  /**
   * Retries the request until it succeeds. An interrupt ends the wait, but only after a running DNS
   * lookup has returned.
   *
   * @throws KafkaException if waiting does not help, for example for a wrong setting
   */
  public void retryUntilSuccess(Request request) throws InterruptedException {
    RetryLoop outageRetries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
    RetryLoop refusalRetries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REFUSAL);
    for (String lastLoggedReason = ""; ; ) {
      String reason;
      RetryLoop retries = outageRetries;
      try {
        send(request);
        return;
      } catch (TunnelException e) {
        reason =
            (e.isAnswered() ? Optional.<String>empty() : KafkaPathProbe.hiddenFault(kafka))
                .orElse("cannot reach Kafka at %s: %s".formatted(kafka.address(), e.fault()));
        retries = e.backoff() == Backoff.REFUSAL ? refusalRetries : outageRetries;
      } catch (IOException e) {
        reason = String.valueOf(e.getMessage());
      } catch (RetriableException e) {
        reason =
            KafkaPathProbe.hiddenFault(kafka)
                .orElse(
                    "Kafka does not answer; check its brokers, and the addresses that they"
                        + " advertise");
      } catch (AuthenticationException e) {
        reason =
            KafkaPathProbe.hiddenFault(kafka).orElseGet(() -> describeAuthenticationFailure(e));
        retries = refusalRetries;
      } catch (AuthorizationException e) {
        reason =
            kafka.isDedicated()
                ? "Kafka gives no access: no coordinator has started, the region was removed, this"
                    + " machine was replaced, or a restore is not confirmed"
                : "Kafka gives this user no access to %s*; check kafka.prefix, and run 'sealift doctor' to see the missing ACLs"
                    .formatted(kafka.topics());
        retries = refusalRetries;
      }
      if (!reason.equals(lastLoggedReason)) {
        LOGGER.atWarn().addKeyValue("reason", reason).log("waiting for Kafka");
        reasonListener.accept(reason);
        lastLoggedReason = reason;
      }
      retries.pause();
    }
  }

  private void send(Request request) throws IOException, InterruptedException {
    // Connect directly first, because Kafka's client throws the same exception for an unknown host
    // as for a wrong setting.
    var _ = KafkaReachability.localAddress(kafka);
    Admin admin = createClient();
    try {
      request.send(admin);
    } finally {
      admin.close(Duration.ZERO);
    }
  }

  private Admin createClient() throws IOException {
    try {
      return Admin.create(kafka.admin(TIMEOUT));
    } catch (KafkaException e) {
      // OAUTHBEARER fetches its first token here, and the identity provider may be down.
      if (Causes.hasAny(e, LoginException.class)) {
        throw new IOException("cannot log in to Kafka: " + AdminFutures.reasonOf(e), e);
      }
      throw e;
    }
  }

  private String describeAuthenticationFailure(AuthenticationException failure) {
    try {
      var _ = ReloadingCertificate.open(kafka.clientCertificate(), Instant.now());
    } catch (IOException e) {
      return e.getMessage() + "; but first check this machine's clock";
    }
    Throwable cause = Causes.of(failure).toList().getLast();
    return "authentication with Kafka fails (%s); check the credentials and this machine's clock"
        .formatted(cause.getMessage());
  }
}
