package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.problem.WebhookClient;
import io.sealift.coordinator.problem.WebhookFailure;
import io.sealift.coordinator.state.Webhook;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.WebhookJson;
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints under {@code /v1/webhooks}. Responses and errors never contain a webhook's
 * full URL, because it is a secret.
 */
public record WebhooksResource(WebhookClient client) {
  private static final int MOST = 10;

  public void addTo(Routes routes) {
    routes
        .get(AccountApi.LIST_WEBHOOKS, this::listWebhooks)
        .post(AccountApi.ADD_WEBHOOK, this::addWebhook)
        .post(AccountApi.TEST_WEBHOOK, this::testWebhook)
        .delete(AccountApi.REMOVE_WEBHOOK, this::removeWebhook);
  }

  private Response listWebhooks(RestCall call) {
    call.requireAdministrator();
    var all = call.read(Webhook::all).stream().map(WebhooksResource::json).toList();
    return Response.ok(new AccountApi.WebhooksJson(all));
  }

  private CompletionStage<Response> addWebhook(RestCall call) {
    call.requireAdministrator();
    if (call.read(Webhook::all).size() >= MOST) {
      throw RefusedException.forbidden("url", "there are %d already; remove one".formatted(MOST));
    }
    AccountApi.NewWebhook request = call.body(AccountApi.NewWebhook.class);
    Webhook hook = client.create(request.url(), request.format());
    call.audit().addValue("origin", hook.origin());
    return call.send(new AccountCommand.AddWebhook(hook), id -> Response.ok(json(hook)));
  }

  /**
   * Sends a test message. Success means that the receiver accepted it, not that a chat shows it.
   */
  private CompletionStage<Response> testWebhook(RestCall call) {
    call.requireAdministrator();
    Webhook hook = call.read(state -> Webhook.require(state, call.id("webhookId", id -> id)));
    var test =
        new Webhook.Event(Webhook.EventType.TEST, call.now(), Optional.empty(), Optional.empty());
    return client.post(hook, List.of(test)).thenApply(WebhooksResource::tested);
  }

  private static Response tested(Optional<WebhookFailure> failure) {
    if (failure.isPresent()) {
      throw RefusedException.conflict(
          "", "the test message failed: " + failure.get().explanation());
    }
    return Response.empty();
  }

  private CompletionStage<Response> removeWebhook(RestCall call) {
    call.requireAdministrator();
    var removal = new AccountCommand.RemoveWebhook(call.id("webhookId", id -> id));
    return call.send(removal, id -> Response.empty());
  }

  private static WebhookJson json(Webhook hook) {
    return new WebhookJson(
        hook.webhookId(),
        hook.origin(),
        hook.pending().size(),
        hook.failure(),
        Optional.of(OpenEnum.of(hook.effectiveFormat())));
  }
}
