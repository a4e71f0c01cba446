package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Share.Subject;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.RefusedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the shares that grant access to each image, either directly or through its version or
 * name. {@link ImageIndex#relation} uses them to decide which accounts see the image.
 */
public final class ShareIndex {
  private final Map<Subject, List<Share>> shares = new HashMap<>();
  private int singleImageShareCount;

  ShareIndex() {}

  /**
   * Updates the index for a changed share. {@link ImageIndex} calls this method in the middle of
   * its own update, because it must read the shares both before and after the change.
   */
  void onChange(@Nullable Share before, @Nullable Share after) {
    if (before != null) {
      SetMultimaps.remove(shares, before.subject(), before);
      singleImageShareCount -= before.subject().imageId().isPresent() ? 1 : 0;
    }
    if (after != null) {
      List<Share> group = shares.computeIfAbsent(after.subject(), _ -> new ArrayList<>());
      group.add(after);
      group.sort(Comparator.comparing(Share::account));
      singleImageShareCount += after.subject().imageId().isPresent() ? 1 : 0;
    }
  }

  /**
   * Whether any share names a single image. If none does, all copies of a version have the same
   * shares.
   */
  public boolean hasSingleImages() {
    return singleImageShareCount > 0;
  }

  /**
   * Returns the shares of exactly this name, version or image, ordered by the receiving account.
   * For {@code web:7}, shares of all of {@code web} are not included.
   */
  public List<Share> withSubject(Subject subject) {
    return List.copyOf(shares.getOrDefault(subject, List.of()));
  }

  /**
   * Returns the shares that give access to this version: first the shares of the whole image name,
   * then those of the version itself.
   */
  public Stream<Share> covering(VersionId version) {
    return Stream.of(Subject.of(version.nameId()), Subject.of(version))
        .flatMap(subject -> withSubject(subject).stream());
  }

  /**
   * Returns one share for each account that the image is shared with, even if the image is
   * unfinished. Prefers a share of the whole name, then of the version, then of the single image.
   */
  public List<Share> of(Image image) {
    if (shares.isEmpty()) {
      return List.of();
    }
    Map<AccountId, Share> widestByAccount = new LinkedHashMap<>();
    Stream.concat(covering(image.version()), withSubject(Subject.of(image.imageId())).stream())
        .forEach(share -> widestByAccount.putIfAbsent(share.account(), share));
    return List.copyOf(widestByAccount.values());
  }

  /**
   * Returns the access rights that let {@code reader} read the image, for use in a ticket. The set
   * is empty for the owner. If several shares apply, the broadest is used (name, then version, then
   * image), because revoking it also revokes the narrower ones.
   *
   * @throws RefusedException with {@code NOT_FOUND} if the reader is not the owner, and has no
   *     share
   */
  public Set<AccessRight> rights(AccountId reader, Image image) {
    return image.account().equals(reader)
        ? Set.of()
        : of(image).stream()
            .filter(share -> share.account().equals(reader))
            .findFirst()
            .orElseThrow(
                () -> RefusedException.notFound("imageId", "there is no " + image.imageId()))
            .rights();
  }
}
