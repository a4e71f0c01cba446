package io.sealift.coordinator.policy.catalog;

import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.JoinGroup;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.CatalogChange;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.KeyAttributes;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates requests to change tags, or to move an object to a resource group. */
public record TagChangeValidator(ClusterState state, AccountId account) {

  /**
   * Changes the tags of all named objects. If one of them is refused, none is changed.
   *
   * @throws RefusedException for malformed or too many tags, or with {@code NO_SUCH_RESOURCE},
   *     {@code NO_SUCH_KEY} or {@code NO_SUCH_STACK}
   */
  public CatalogChange change(ChangeTags request) {
    RequestFieldValidator.addedTags("tags", request.tags());
    List<Entity> changed = new ArrayList<>();
    for (String id : request.ids()) {
      changed.add(retag(new AccountScopedLookup(state, account), request, id));
    }
    return new CatalogChange(request.resource().name(), changed, List.of());
  }

  private static Entity retag(AccountScopedLookup lookup, ChangeTags request, String id) {
    return switch (request.resource()) {
      case IMAGE -> {
        Image image = requireImage(lookup, request.region(), id);
        Image.Attributes oldAttributes = image.attributes();
        yield image.withAttributes(
            oldAttributes.withTags(applyTagChanges(oldAttributes.tags(), request)));
      }
      case SNAPSHOT -> {
        SnapshotAttributes attributes = requireSnapshotAttributes(lookup, request.region(), id);
        yield attributes.withTags(applyTagChanges(attributes.tags(), request));
      }
      case KEY -> {
        if (lookup.key(id).isEmpty()) {
          throw AccountScopedLookup.noKey("keyId", id);
        }
        KeyAttributes oldAttributes = KeyAttributes.of(lookup.state(), new KeyId(id));
        yield oldAttributes.withTags(applyTagChanges(oldAttributes.tags(), request));
      }
      case STACK -> {
        RosStack stack =
            new RosStackValidator(lookup.state(), lookup.account())
                .requireStack(Optional.empty(), id);
        yield stack.withTags(applyTagChanges(stack.tags(), request));
      }
    };
  }

  private static Image requireImage(
      AccountScopedLookup lookup, Optional<String> region, String id) {
    return lookup
        .image(id)
        .filter(image -> isIn(region, image.region()))
        .orElseThrow(
            () -> new RefusedException(RefusalReason.NO_SUCH_RESOURCE, "imageId", "image " + id));
  }

  private static SnapshotAttributes requireSnapshotAttributes(
      AccountScopedLookup lookup, Optional<String> region, String id) {
    return lookup
        .snapshot(id)
        .filter(snapshot -> isIn(region, snapshot.region()))
        .map(Snapshot::snapshotId)
        .map(snapshotId -> SnapshotAttributes.of(lookup.state(), snapshotId))
        .orElseThrow(() ->
            new RefusedException(RefusalReason.NO_SUCH_RESOURCE, "snapshotId", "snapshot " + id));
  }

  private static boolean isIn(Optional<String> requestedRegion, RegionId region) {
    return requestedRegion.isEmpty() || requestedRegion.get().equals(region.value());
  }

  private static Map<String, String> applyTagChanges(
      Map<String, String> oldTags, ChangeTags request) {
    Map<String, String> remainingTags = new LinkedHashMap<>();
    if (request.removed() == TagRemoval.NAMED) {
      remainingTags.putAll(oldTags);
      remainingTags.keySet().removeAll(request.removedKeys());
    }
    return RequestFieldValidator.mergeTags("tags", remainingTags, request.tags());
  }

  /**
   * Moves an image or a snapshot to a resource group.
   *
   * @throws RefusedException with {@code NO_SUCH_GROUP}, {@code NO_SUCH_RESOURCE} or {@code
   *     SAME_GROUP}
   */
  public CatalogChange moveToGroup(JoinGroup request) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    Optional<String> group = Optional.of(request.groupId());
    lookup.requireGroup("resourceGroup", group);
    Optional<String> region = Optional.of(request.region());
    if (request.resource() == ResourceType.IMAGE) {
      Image image = requireImage(lookup, region, request.id());
      Image.Attributes oldAttributes = image.attributes();
      requireDifferentGroup(oldAttributes.resourceGroup(), group);
      return CatalogChange.of(
          request.id(), image.withAttributes(oldAttributes.withResourceGroup(group)));
    }
    SnapshotAttributes attributes = requireSnapshotAttributes(lookup, region, request.id());
    requireDifferentGroup(attributes.resourceGroup(), group);
    return CatalogChange.of(request.id(), attributes.withResourceGroup(group));
  }

  private static void requireDifferentGroup(Optional<String> oldGroup, Optional<String> group) {
    if (oldGroup.equals(group)) {
      throw new RefusedException(RefusalReason.SAME_GROUP, "resourceGroup", group.orElseThrow());
    }
  }
}
