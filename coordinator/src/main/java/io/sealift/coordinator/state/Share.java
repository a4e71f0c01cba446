package io.sealift.coordinator.state;

import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets another account read a name, a version or a single image. The share is removed when the last
 * image that it covers is deleted.
 *
 * @param id random, so that the tickets of a withdrawn share do not work under a new one
 */
public record Share(String id, Subject subject, AccountId account, Instant since)
    implements Entity {
  public static final String KIND = "share/";

  /**
   * What is shared: an image name, a version or a single image. Sharing a name or a version covers
   * its current and future images in all regions. A single image is identified by id, because ECS
   * clients can rename it.
   *
   * @param number empty for all versions of the name
   */
  public record Subject(
      Optional<ImageNameId> nameId, Optional<Integer> number, Optional<ImageId> imageId) {
    public Subject {
      if (nameId.isPresent() == imageId.isPresent() || (number.isPresent() && nameId.isEmpty())) {
        throw new IllegalArgumentException("a share is of a name, a version or an image");
      }
    }

    public static Subject of(ImageNameId nameId) {
      return new Subject(Optional.of(nameId), Optional.empty(), Optional.empty());
    }

    public static Subject of(VersionId version) {
      return new Subject(
          Optional.of(version.nameId()), Optional.of(version.number()), Optional.empty());
    }

    public static Subject of(ImageId imageId) {
      return new Subject(Optional.empty(), Optional.empty(), Optional.of(imageId));
    }

    /** Formats the subject as {@code alice/web}, {@code alice/web:7} or {@code m-…}. */
    @Override
    public String toString() {
      return nameId
          .map(name -> name + number.map(versionNumber -> ":" + versionNumber).orElse(""))
          .orElseGet(() -> imageId.orElseThrow().value());
    }

    /**
     * Returns the journal key prefix for shares of this subject. Shares of an image name and of its
     * versions use the same prefix.
     */
    private String keyPrefix() {
      return KIND
          + nameId.map(name -> "name/" + name).orElseGet(() -> "image/" + imageId.orElseThrow())
          + "/";
    }
  }

  /**
   * Returns the shares of a single image, or all shares of an image name, ordered by the receiving
   * account. A version number in {@code subject} is ignored: {@code web:7} also finds the shares of
   * {@code web} and {@code web:8}.
   */
  public static List<Share> under(EntityLookup state, Subject subject) {
    return List.copyOf(state.all(Share.class, subject.keyPrefix()));
  }

  /**
   * Returns the shares of an image, or of a name and its versions, including shares that are
   * suspended by a restore.
   */
  public static List<Share> withSuspended(EntityLookup state, Subject subject) {
    return Stream.concat(
            under(state, subject).stream(),
            state
                .all(SuspendedRight.SuspendedShare.class, SuspendedRight.KIND + subject.keyPrefix())
                .stream()
                .map(SuspendedRight.SuspendedShare::share))
        .toList();
  }

  /** Returns the name of the images that this share covers. */
  public ImageNameId name(EntityLookup state) {
    return subject
        .nameId()
        .orElseGet(() -> subject.imageId().flatMap(state::image).orElseThrow().version().nameId());
  }

  @Override
  public String key() {
    return subject.keyPrefix()
        + account
        + "/"
        + subject.number().map(String::valueOf).orElse("all");
  }

  @Override
  public Set<AccessRight> rights() {
    return Set.of(AccessRight.share(id));
  }
}
