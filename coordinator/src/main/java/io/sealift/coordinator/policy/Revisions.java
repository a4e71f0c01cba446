package io.sealift.coordinator.policy;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The revisions of the objects that people edit. A revision is a hash of the object's id and its
 * editable values. So it needs no counter in the journal, holds after a restore, and does not
 * change when the cluster only works with the object.
 */
public record Revisions(ClusterState state) {
  /** A revision that is ignored would make its sender believe in a check. */
  public static RefusedException notApplicable() {
    return RefusedException.invalid(
        "If-Match", "this request changes no object that has a revision");
  }

  /** A name without a rule has a revision too, so that a new rule cannot replace an unseen one. */
  public String ofRule(ImageNameId name) {
    return RequestFingerprint.shortOf("rule", name, ImageNameRecord.of(state, name).rule());
  }

  /** Covers the shares of the name, of its versions and of their single images. */
  public String ofShares(ImageNameId name) {
    List<String> shares =
        Stream.concat(
                Stream.of(Share.Subject.of(name)),
                state.shares().hasSingleImages()
                    ? state.names().coveredBy(Share.Subject.of(name)).map(Share.Subject::of)
                    : Stream.empty())
            .flatMap(subject -> Share.under(state, subject).stream())
            .map(Share::key)
            .toList();
    return RequestFingerprint.shortOf("shares", name, shares);
  }

  public static String ofTags(Image image) {
    return RequestFingerprint.shortOf("tags", image.imageId(), image.attributes().tags());
  }

  public String ofRegion(RegionId region) {
    Scrub scrub = Scrub.of(state, region);
    return RequestFingerprint.shortOf(
        "region",
        RegionSettings.of(state, region),
        scrub.everySeconds(),
        scrub.bytesPerSecond(),
        Region.of(state, region).map(Region::generation));
  }

  /** Covers the account's role and access keys, without their secrets. */
  public static String ofAccount(Account account) {
    return RequestFingerprint.shortOf(
        "account",
        account.accountId(),
        account.role(),
        account.accessKeys().stream().map(key -> List.of(key.id(), key.enabled())).toList());
  }

  /**
   * Returns the revision of each object that the command edits, by the object's description. It
   * does not check the caller's rights, so only an accepted command may be refused with the result.
   */
  public Map<String, String> editedBy(AccountId caller, Command command) {
    return switch (command) {
      case ImageVersionCommand.Replicate replicate -> rule(caller, replicate.change().name());
      case ImageVersionCommand.StopReplication stop -> rule(caller, stop.name());
      case ImageVersionCommand.ChangeShares change -> shares(caller, change.image());
      case CatalogCommand.ShareImage share -> shares(caller, share.imageId());
      case CatalogCommand.ChangeTags tags ->
          each(
              tags.ids().stream().flatMap(id -> state.image(id).stream()),
              image -> "the tags of " + image.version(),
              Revisions::ofTags);
      case RegionCommand.SetRegions set -> regions(set.regions());
      case RegionCommand.RemoveRegion remove -> regions(List.of(remove.region()));
      case AccountCommand.AddAccessKey add -> account(add.accountId());
      case AccountCommand.ChangeAccessKey change -> account(change.accountId());
      default -> Map.of();
    };
  }

  private Map<String, String> rule(AccountId caller, String text) {
    return each(name(caller, text), name -> "the rule of " + name.name(), this::ofRule);
  }

  private Map<String, String> shares(AccountId caller, String text) {
    return each(name(caller, text), name -> "the shares of " + name.name(), this::ofShares);
  }

  private Stream<ImageNameId> name(AccountId caller, String text) {
    return ImageReference.find(state, caller, text).stream().map(found -> found.versions().id());
  }

  private Map<String, String> regions(List<String> names) {
    return each(
        state.regions().stream().filter(region -> names.contains(region.value())),
        region -> "region " + region,
        this::ofRegion);
  }

  private Map<String, String> account(String id) {
    return each(state.account(id).stream(), _ -> "account " + id, Revisions::ofAccount);
  }

  private static <T> Map<String, String> each(
      Stream<T> objects, Function<T, String> description, Function<T, String> revision) {
    Map<String, String> revisions = new TreeMap<>();
    objects.forEach(object -> revisions.put(description.apply(object), revision.apply(object)));
    return revisions;
  }
}
