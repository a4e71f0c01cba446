package io.sealift.coordinator.command;

import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A command that changes images, snapshots, tags or key aliases. Its ids are raw user input, which
 * the engine validates.
 */
public sealed interface CatalogCommand extends Command {
  /** Creates an image from snapshots. Outcome: the image's id. */
  record CreateImage(CreateImageRequest request) implements CatalogCommand {}

  /** Cancels the unfinished copy that is creating the image {@code imageId}. Outcome: that id. */
  record CancelCopy(String region, String imageId) implements CatalogCommand {}

  /** Creates another snapshot of an imported disk. Outcome: the snapshot's id. */
  record CreateSnapshot(CreateSnapshotRequest request) implements CatalogCommand {}

  /**
   * Deletes an image, with or without its snapshots. Outcome: the image's id.
   *
   * @param region the region that the image must be in, if the request names one
   * @param force true to delete it in spite of holds
   */
  record DeleteImage(
      Optional<String> region, String imageId, SnapshotRetention snapshots, @JsonFlag boolean force)
      implements CatalogCommand {
    public DeleteImage(Optional<String> region, String imageId, SnapshotRetention snapshots) {
      this(region, imageId, snapshots, false);
    }
  }

  /**
   * Adds a hold, which protects an image from deletion while a linked disk reads it. The command is
   * idempotent. Outcome: the hold's id.
   */
  record AddHold(
      ImageId imageId,
      UUID diskId,
      String host,
      String path,
      String accessKeyId,
      Optional<KeyId> passphraseKey)
      implements CatalogCommand {
    /** Creates the command for a disk that is not encrypted. */
    public AddHold(ImageId imageId, UUID diskId, String host, String path, String accessKeyId) {
      this(imageId, diskId, host, path, accessKeyId, Optional.empty());
    }
  }

  /**
   * Removes a hold. Outcome: the hold's id.
   *
   * @param scopedKey the caller's access key, if it has a scope. Such a key may remove only the
   *     holds that it has added
   */
  record RemoveHold(ImageId imageId, String holdId, Optional<String> scopedKey)
      implements CatalogCommand {}

  /** Deletes a snapshot, or cancels its creation. Outcome: the snapshot's id. */
  record DeleteSnapshot(String snapshotId) implements CatalogCommand {}

  /**
   * Changes the attributes of a snapshot. Missing ones remain unchanged. Outcome: the snapshot's
   * id.
   *
   * @param retentionDays how many days the owner wants to keep the snapshot; 0 means no limit. The
   *     snapshot is not deleted automatically.
   */
  record ModifySnapshot(
      String snapshotId,
      Optional<String> name,
      Optional<String> description,
      Optional<Integer> retentionDays)
      implements CatalogCommand {}

  /** Changes the attributes of an image. Outcome: the image's id. */
  record ModifyImage(ImageChange change) implements CatalogCommand {}

  /**
   * Shares an image with the accounts in {@code add}, and stops sharing it with those in {@code
   * remove}. Outcome: the image's id.
   */
  record ShareImage(String region, String imageId, List<String> add, List<String> remove)
      implements CatalogCommand {
    public ShareImage {
      add = List.copyOf(add);
      remove = List.copyOf(remove);
    }
  }

  /**
   * Adds and removes tags of resources. Outcome: their {@link ResourceType}.
   *
   * @param removedKeys tags to remove before the new ones are added
   */
  record ChangeTags(
      ResourceType resource,
      Optional<String> region,
      List<String> ids,
      Map<String, String> tags,
      TagRemoval removed,
      List<String> removedKeys)
      implements CatalogCommand {
    public ChangeTags {
      ids = List.copyOf(ids);
      tags = Map.copyOf(tags);
      removedKeys = List.copyOf(removedKeys);
    }
  }

  /** Moves a resource to a resource group. Outcome: the resource's id. */
  record JoinGroup(ResourceType resource, String region, String id, String groupId)
      implements CatalogCommand {}

  /** Creates an alias for a key, or moves an alias to another key. Outcome: the alias. */
  record PutAlias(String region, String alias, String keyId, ExistingAlias existing)
      implements CatalogCommand {}

  /** Deletes an alias. Outcome: the alias. */
  record DeleteAlias(String region, String alias) implements CatalogCommand {}

  /** Turns the protection of a key against deletion on or off. Outcome: the key's id. */
  record ProtectKey(String keyId, boolean deletionProtected, Optional<String> description)
      implements CatalogCommand {}

  /**
   * Stores how an Alibaba Cloud client has spelled a key's rotation interval, such as {@code 7d}
   * instead of {@code 604800s}, so that the API can return the same text. Outcome: the key's id.
   */
  record KeepIntervalText(String keyId, String text) implements CatalogCommand {}

  /** What happens to the snapshots of a deleted image. */
  enum SnapshotRetention {
    KEEP,
    DELETE
  }

  /** The kinds of resources that can have tags. */
  enum ResourceType {
    IMAGE,
    SNAPSHOT,
    KEY,
    STACK
  }

  /** Whether {@link ChangeTags} removes only the tags in {@code removedKeys}, or all tags. */
  enum TagRemoval {
    NAMED,
    ALL
  }

  /**
   * Whether {@link PutAlias} refuses an existing alias (to create one) or requires it (to move it).
   */
  enum ExistingAlias {
    REFUSED,
    REQUIRED
  }

  /**
   * The parameters of the action {@code CreateImage} of Alibaba Cloud's ECS API.
   *
   * @param snapshots the snapshot of the system disk is first
   */
  record CreateImageRequest(
      String region,
      List<String> snapshots,
      Optional<String> name,
      Optional<String> description,
      Optional<String> resourceGroup,
      Map<String, String> tags,
      Traits traits,
      String token) {
    public CreateImageRequest {
      snapshots = List.copyOf(snapshots);
      tags = Map.copyOf(tags);
    }
  }

  /** The parameters of the action {@code CreateSnapshot} of Alibaba Cloud's ECS API. */
  record CreateSnapshotRequest(
      String diskId,
      Optional<String> name,
      Optional<String> description,
      Optional<String> resourceGroup,
      Optional<Integer> retentionDays,
      Map<String, String> tags,
      String token) {
    public CreateSnapshotRequest {
      tags = Map.copyOf(tags);
    }
  }

  /**
   * The parameters of the action {@code ModifyImageAttribute} of Alibaba Cloud's ECS API. Omitted
   * attributes remain unchanged.
   */
  record ImageChange(
      String region,
      String imageId,
      Optional<String> name,
      Optional<String> description,
      Optional<String> status,
      Optional<String> family,
      Optional<String> bootMode,
      Optional<String> licenseType,
      Optional<String> nvmeSupport,
      Optional<String> imdsSupport) {}
}
