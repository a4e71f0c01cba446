package io.sealift.cli.context;

import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.AccountApi.SignInLinkJson;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code console}: opens the web console through a one-time sign-in link, so the browser never sees
 * the access key.
 */
@Command(
    name = "console",
    description = {
      "Open the web console, signed in.",
      "The link works once, for two minutes, and gives the rights of your access key."
    })
public final class ConsoleCommand extends ClientCommand {
  @Option(names = "--no-browser", description = "Only print the link.")
  private boolean noBrowser;

  private record Link(AccountId accountId, Instant expiresAt, String url) {}

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException {
    SignInLinkJson response = client.call(AccountApi.CREATE_SIGN_IN_LINK);
    // Put the token into the URL's fragment, which browsers do not send, so no proxy can log it.
    URI link =
        consoleUrl()
            .resolve("#/link/" + URLEncoder.encode(response.linkToken(), StandardCharsets.UTF_8));
    boolean isOpening = !noBrowser && !commandOutput.asJson() && open(link);
    printNote(
        "%s this link within two minutes. It signs you in as %s, once."
            .formatted(
                isOpening ? "If no browser shows the console, open" : "Open",
                response.accountId()));
    if (client.settings().hasAuthorities() && link.getScheme().equals("https")) {
      printNote(
          "Your browser warns until it trusts %s."
              .formatted(
                  client
                      .settings()
                      .authorities()
                      .map(Path::toString)
                      .orElse("the cluster's ca.pem")));
    }
    commandOutput.line(link.toString());
    commandOutput.result(new Link(response.accountId(), response.expiresAt(), link.toString()));
  }

  private boolean open(URI link) {
    try {
      return new BrowserLauncher(environment()).open(link);
    } catch (IOException e) {
      printNote("cannot start a browser: " + e.getMessage());
      return false;
    }
  }
}
