package io.sealift.coordinator.state.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Status;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageStatusResolver;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Share.Subject;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.ImageIndex.Relation;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImageIndexTest {
  private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId EAST = new RegionId("east");
  private static final List<RegionId> REGIONS = List.of(EAST, new RegionId("west"));
  private static final AccountId ALICE = new AccountId("alice");
  private static final AccountId BOB = new AccountId("bob");
  private static final List<AccountId> ACCOUNTS = List.of(ALICE, BOB);

  private final ClusterState state = new ClusterState();

  private void put(Entity entity) {
    state.apply(entity.key(), entity);
  }

  private static Image image(int number, AccountId account, RegionId region, ImageStatus status) {
    return new Image(
        new ImageId("m-%03d".formatted(number)),
        region,
        account,
        new Image.Attributes(
            "name" + number % 5, Optional.empty(), Optional.empty(), Map.of("k", "v")),
        status,
        KeyReference.DEFAULT,
        List.of(new SnapshotId("s-" + number % 3)),
        new CopyJobId("j-1"),
        Optional.empty(),
        NOON.plusSeconds(number / 2),
        VersionId.unnamed(account, new ImageId("m-%03d".formatted(number))));
  }

  private static ExtendedImageAttributes profile(int number, Status status) {
    return new ExtendedImageAttributes(
        new ImageId("m-%03d".formatted(number)), status, Traits.NONE);
  }

  private static Share shareOf(int number) {
    return new Share("2", Subject.of(new ImageId("m-%03d".formatted(number))), BOB, NOON);
  }

  private List<String> ids(AccountId viewer, Relation relation, ImageStatus... statuses) {
    return state.images().seenBy(viewer, EAST, Set.of(relation), List.of(statuses)).stream()
        .map(image -> image.imageId().value())
        .toList();
  }

  @Test
  void theNewestComesFirstAndIdsSettleTheRest() {
    for (int number : List.of(3, 0, 5, 1, 4, 2)) {
      put(image(number, ALICE, EAST, ImageStatus.AVAILABLE));
    }

    assertThat(ids(ALICE, Relation.OWN, ImageStatus.AVAILABLE))
        .containsExactly("m-004", "m-005", "m-002", "m-003", "m-000", "m-001");
    assertThat(state.images().count(ALICE, EAST)).isEqualTo(6);
  }

  @Test
  void anImageStandsAtTheStageThatItsProfileSays() {
    put(image(1, ALICE, EAST, ImageStatus.AVAILABLE));
    put(profile(1, Status.DEPRECATED));
    put(shareOf(1));

    assertThat(ids(ALICE, Relation.OWN, ImageStatus.AVAILABLE)).isEmpty();
    assertThat(ids(ALICE, Relation.OWN, ImageStatus.DEPRECATED)).containsExactly("m-001");
    assertThat(ids(BOB, Relation.SHARED, ImageStatus.DEPRECATED)).containsExactly("m-001");

    state.apply(ExtendedImageAttributes.KIND + "m-001", null);
    assertThat(ids(ALICE, Relation.OWN, ImageStatus.AVAILABLE)).containsExactly("m-001");
    state.apply(shareOf(1).key(), null);
    assertThat(ids(BOB, Relation.SHARED, ImageStatus.values())).isEmpty();
  }

  /** What a look at every image says. */
  private List<Image> scan(
      AccountId viewer, RegionId region, Set<Relation> why, Set<ImageStatus> at) {
    List<Image> found = new ArrayList<>();
    for (Image image : state.all(Image.class, Image.KIND)) {
      boolean own = image.account().equals(viewer);
      boolean shared =
          !own
              && image.isFinished()
              && state.all(Share.class, Share.KIND).stream()
                  .filter(share -> share.account().equals(viewer))
                  .anyMatch(share ->
                      List.of(
                              Subject.of(image.imageId()),
                              Subject.of(image.version()),
                              Subject.of(image.version().nameId()))
                          .contains(share.subject()));
      if (image.region().equals(region)
          && at.contains(ImageStatusResolver.of(state, image))
          && ((own && why.contains(Relation.OWN)) || (shared && why.contains(Relation.SHARED)))) {
        found.add(image.seenBy(viewer));
      }
    }
    found.sort(Comparator.comparing(Image::createdAt).reversed().thenComparing(Image::imageId));
    return found;
  }

  private void change(Random random) {
    int number = random.nextInt(40);
    AccountId account = ACCOUNTS.get(number % 2);
    List<ImageStatus> statuses = List.copyOf(ImageStatusResolver.RECORDED_STATUSES);
    Image image =
        image(
            number,
            account,
            REGIONS.get(number / 2 % 2),
            statuses.get(random.nextInt(statuses.size())));
    ImageNameId nameId = image.version().nameId();
    List<Subject> subjects =
        List.of(
            Subject.of(image.imageId()),
            Subject.of(nameId),
            Subject.of(nameId.version(1)),
            Subject.of(nameId.version(2)));
    Share share = new Share("1", subjects.get(random.nextInt(subjects.size())), BOB, NOON);
    switch (random.nextInt(7)) {
      case 0 -> state.apply(image.key(), null);
      case 1 -> state.apply(ExtendedImageAttributes.KIND + image.imageId(), null);
      case 2 -> put(profile(number, random.nextBoolean() ? Status.CURRENT : Status.DEPRECATED));
      case 3 -> put(share);
      case 4 -> state.apply(share.key(), null);
      default -> put(image);
    }
  }

  @Test
  void aDerivedStatusIsNeverRecorded() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> image(1, ALICE, EAST, ImageStatus.KEY_DISABLED));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void itSaysWhatALookAtEveryImageSays(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 500; step++) {
      change(random);
      AccountId viewer = ACCOUNTS.get(random.nextInt(2));
      RegionId region = REGIONS.get(random.nextInt(2));
      Set<ImageStatus> statuses = EnumSet.allOf(ImageStatus.class);
      statuses.removeIf(status -> random.nextBoolean());
      Set<Relation> relations = EnumSet.allOf(Relation.class);
      relations.removeIf(relation -> random.nextInt(3) == 0);
      assertThat(state.images().seenBy(viewer, region, relations, statuses))
          .isEqualTo(scan(viewer, region, relations, statuses));

      SnapshotId snapshot = new SnapshotId("s-1");
      List<Image> own =
          scan(viewer, region, EnumSet.of(Relation.OWN), EnumSet.allOf(ImageStatus.class));
      assertThat(state.images().count(viewer, region)).isEqualTo(own.size());
      assertThat(state.images().withName(viewer, region, "name1"))
          .containsExactlyInAnyOrderElementsOf(
              own.stream()
                  .filter(image -> image.attributes().name().equals("name1"))
                  .map(Image::imageId)
                  .toList());
      assertThat(state.images().usingSnapshot(snapshot))
          .containsExactlyElementsOf(
              state.all(Image.class, Image.KIND).stream()
                  .filter(image -> !Collections.disjoint(image.snapshots(), Set.of(snapshot)))
                  .map(Image::imageId)
                  .toList());
    }
  }
}
