package io.sealift.coordinator.rules;

import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.JoinGroup;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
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
      changed.add(tagged(new AccountScopedLookup(state, account), request, id));
    }
    return new CatalogChange(request.resource().name(), changed, List.of());
  }

  private static Entity tagged(AccountScopedLookup own, ChangeTags request, String id) {
    return switch (request.resource()) {
      case IMAGE -> {
        Image image = image(own, request.region(), id);
        Image.Attributes old = image.attributes();
        yield image.withAttributes(old.withTags(tags(old.tags(), request)));
      }
      case SNAPSHOT -> {
        SnapshotAttributes profile = snapshot(own, request.region(), id);
        yield profile.withTags(tags(profile.tags(), request));
      }
      case KEY -> {
        if (own.key(id).isEmpty()) {
          throw AccountScopedLookup.noKey("keyId", id);
        }
        KeyAttributes old = KeyAttributes.of(own.state(), new KeyId(id));
        yield old.withTags(tags(old.tags(), request));
      }
      case STACK -> {
        RosStack stack =
            new RosStackValidator(own.state(), own.account()).stack(Optional.empty(), id);
        yield stack.withTags(tags(stack.tags(), request));
      }
    };
  }

  private static Image image(AccountScopedLookup own, Optional<String> region, String id) {
    return own.image(id)
        .filter(found -> isIn(region, found.region()))
        .orElseThrow(
            () -> new RefusedException(RefusalReason.NO_SUCH_RESOURCE, "imageId", "image " + id));
  }

  private static SnapshotAttributes snapshot(
      AccountScopedLookup own, Optional<String> region, String id) {
    return own.snapshot(id)
        .filter(found -> isIn(region, found.region()))
        .map(Snapshot::snapshotId)
        .map(found -> SnapshotAttributes.of(own.state(), found))
        .orElseThrow(
            () ->
                new RefusedException(
                    RefusalReason.NO_SUCH_RESOURCE, "snapshotId", "snapshot " + id));
  }

  private static boolean isIn(Optional<String> wanted, RegionId region) {
    return wanted.isEmpty() || wanted.get().equals(region.value());
  }

  private static Map<String, String> tags(Map<String, String> old, ChangeTags request) {
    Map<String, String> left = new LinkedHashMap<>();
    if (request.removed() == TagRemoval.NAMED) {
      left.putAll(old);
      left.keySet().removeAll(request.removedKeys());
    }
    return RequestFieldValidator.merged("tags", left, request.tags());
  }

  /**
   * Moves an image or a snapshot to a resource group.
   *
   * @throws RefusedException with {@code NO_SUCH_GROUP}, {@code NO_SUCH_RESOURCE} or {@code
   *     SAME_GROUP}
   */
  public CatalogChange join(JoinGroup request) {
    AccountScopedLookup own = new AccountScopedLookup(state, account);
    Optional<String> group = Optional.of(request.groupId());
    own.requireGroup("resourceGroup", group);
    Optional<String> region = Optional.of(request.region());
    if (request.resource() == ResourceType.IMAGE) {
      Image image = image(own, region, request.id());
      Image.Attributes old = image.attributes();
      requireAnother(old.resourceGroup(), group);
      return CatalogChange.of(request.id(), image.withAttributes(old.withResourceGroup(group)));
    }
    SnapshotAttributes profile = snapshot(own, region, request.id());
    requireAnother(profile.resourceGroup(), group);
    return CatalogChange.of(request.id(), profile.withResourceGroup(group));
  }

  private static void requireAnother(Optional<String> old, Optional<String> group) {
    if (old.equals(group)) {
      throw new RefusedException(RefusalReason.SAME_GROUP, "resourceGroup", group.orElseThrow());
    }
  }
}
