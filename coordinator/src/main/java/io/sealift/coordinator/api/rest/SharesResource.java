package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.catalog.ImageChangeValidator;
import io.sealift.coordinator.state.Image;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.VersionApi;
import io.sealift.protocol.api.VersionApi.ImageShares;
import io.sealift.protocol.api.VersionApi.ShareChange;
import io.sealift.protocol.api.VersionApi.ShareDrop;
import io.sealift.protocol.api.VersionApi.SharesChanged;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The REST endpoints that share names, versions and single images with other accounts. */
public final class SharesResource {

  public void addTo(Routes routes) {
    routes
        .change(VersionApi.SHARE_IMAGE, this::shareImage)
        .change(VersionApi.CHANGE_SHARES, this::changeShares)
        .changeForViewersToo(VersionApi.DROP_SHARE, this::dropShare);
  }

  /** Shares an image with accounts, or stops sharing it. */
  private CompletionStage<Response> shareImage(RestCall call) {
    ImageId id = call.id("imageId", ImageId::new);
    ImageShares body = call.body(ImageShares.class);
    ImageVersionCommand.ChangeShares change =
        validatedChange(id.value(), body.addAccounts(), body.removeAccounts());
    Image image =
        call.read(state -> new AccountScopedLookup(state, call.account()).image(id.value()))
            .orElseThrow(() -> RefusedException.notFound("imageId", "there is no " + id));
    return call.send(
        new CatalogCommand.ShareImage(
            image.region().value(), id.value(), change.add(), change.remove()),
        subject -> Response.empty());
  }

  /**
   * Changes the accounts with which a name or a version is shared. A share includes images that are
   * created later. Removing an account also ends its shares of the individual versions and images.
   */
  private CompletionStage<Response> changeShares(RestCall call) {
    ShareChange body = call.body(ShareChange.class);
    audit(call, body.image());
    return call.send(
        validatedChange(body.image(), body.addAccounts(), body.removeAccounts()),
        image -> Response.ok(new SharesChanged(image)));
  }

  /** Ends a share that you have received. */
  private CompletionStage<Response> dropShare(RestCall call) {
    ShareDrop body = call.body(ShareDrop.class);
    audit(call, body.image());
    return call.send(
        new ImageVersionCommand.DropShare(body.image()),
        image -> Response.ok(new SharesChanged(image)));
  }

  private void audit(RestCall call, String text) {
    // Resolve an image name to its versions for the audit record. An image id needs no lookup,
    // because ids are recorded automatically.
    ImageNamesResource.auditVersions(
        call,
        text,
        reference ->
            reference.image().isPresent()
                ? Stream.empty()
                : reference
                    .explicitVersion(text)
                    .map(id -> Stream.of(reference.version()))
                    .orElseGet(() -> {
                      call.audit().addValue("version", "all");
                      return reference.versions().newestFirst();
                    }));
  }

  private static ImageVersionCommand.ChangeShares validatedChange(
      String image, Optional<List<String>> add, Optional<List<String>> remove) {
    ImageVersionCommand.ChangeShares change =
        new ImageVersionCommand.ChangeShares(
            image,
            validatedAccounts("addAccounts", add),
            validatedAccounts("removeAccounts", remove));
    if (change.add().isEmpty() && change.remove().isEmpty()) {
      throw RefusedException.invalid("addAccounts", "name an account here or in removeAccounts");
    }
    return change;
  }

  private static List<String> validatedAccounts(String field, Optional<List<String>> requested) {
    List<String> accounts = requested.orElse(List.of());
    if (accounts.size() > ImageChangeValidator.MAX_ACCOUNTS_PER_CALL) {
      throw RefusedException.invalid(
          field,
          "at most %d accounts at once, not %d"
              .formatted(ImageChangeValidator.MAX_ACCOUNTS_PER_CALL, accounts.size()));
    }
    return accounts;
  }
}
