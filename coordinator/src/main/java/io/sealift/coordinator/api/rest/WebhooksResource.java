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
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints under {@code /v1/webhooks}. Responses and errors never contain a webhook's
 * full URL, because it is a secret.
 */
public record WebhooksResource(WebhookClient client) {
  private static final int MAX_WEBHOOKS = 10;

  public void addTo(Routes routes) {
    routes
        .get(AccountApi.LIST_WEBHOOKS, this::listWebhooks)
        .change(AccountApi.ADD_WEBHOOK, this::addWebhook)
        .post(AccountApi.TEST_WEBHOOK, this::testWebhook)
        .change(AccountApi.REMOVE_WEBHOOK, this::removeWebhook);
  }

  private Response listWebhooks(RestCall call) {
    call.requireAdministrator();
    var webhooks = call.read(Webhook::all).stream().map(WebhooksResource::toJson).toList();
    return Response.ok(new AccountApi.WebhooksJson(webhooks));
  }

  private CompletionStage<Response> addWebhook(RestCall call) {
    call.requireAdministrator();
    if (call.read(Webhook::all).size() >= MAX_WEBHOOKS) {
      throw RefusedException.forbidden(
          "url", "there are %d already; remove one".formatted(MAX_WEBHOOKS));
    }
    AccountApi.NewWebhook request = call.body(AccountApi.NewWebhook.class);
    Webhook webhook = client.create(request.url(), request.format());
    call.audit().addValue("origin", webhook.origin());
    return call.send(new AccountCommand.AddWebhook(webhook), id -> Response.ok(toJson(webhook)));
  }

  /**
   * Sends a test message. Success means that the receiver accepted it, not that a chat shows it.
   */
  private CompletionStage<Response> testWebhook(RestCall call) {
    call.requireAdministrator();
    Webhook webhook = call.read(state -> Webhook.require(state, call.id("webhookId", id -> id)));
    var testEvent =
        new Webhook.Event(Webhook.EventType.TEST, call.now(), Optional.empty(), Optional.empty());
    return client.post(webhook, List.of(testEvent)).thenApply(WebhooksResource::testResponse);
  }

  private static Response testResponse(Optional<WebhookFailure> failure) {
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

  private static WebhookJson toJson(Webhook webhook) {
    return new WebhookJson(
        webhook.webhookId(),
        webhook.origin(),
        webhook.pending().size(),
        webhook.failure(),
        Optional.of(webhook.effectiveFormat()));
  }
}
