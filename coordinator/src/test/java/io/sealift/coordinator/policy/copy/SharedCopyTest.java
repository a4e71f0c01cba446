package io.sealift.coordinator.policy.copy;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.ShareImage;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImageStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whoever an image is shared with copies it within its region, and nowhere else. */
class SharedCopyTest {
  private final FakeRegions cluster = new FakeRegions();
  private final Image image = cluster.image(0);

  @BeforeEach
  void share() {
    cluster.agents(NORTH, 4, 4);
    Account bold = TestAccounts.account(BOLD, AccountRole.OPERATOR);
    cluster.state.apply(bold.key(), bold);
    cluster.done(
        ACME,
        new ChangeTags(
            ResourceType.IMAGE,
            Optional.empty(),
            List.of(image.imageId().value()),
            Map.of("team", "acme"),
            TagRemoval.ALL,
            List.of()));
    cluster.done(
        ACME,
        new ShareImage(NORTH.value(), image.imageId().value(), List.of(BOLD.value()), List.of()));
  }

  @Test
  void theCopyIsSealedAnewAndHasNoneOfTheOwnersTags() {
    CopyJobId job = cluster.accepted(BOLD, new Command.SubmitCopy(copy("t", image, to(NORTH))));
    TargetCopy target = cluster.target(job, NORTH);

    assertThat(cluster.image(target).account()).isEqualTo(BOLD);
    assertThat(cluster.image(target).attributes().tags()).isEmpty();
    cluster.work();
    assertThat(cluster.image(target).status()).isEqualTo(ImageStatus.AVAILABLE);
  }

  @Test
  void itDoesNotLeaveItsRegion() {
    assertThat(cluster.refusal(BOLD, new Command.SubmitCopy(copy("t", image, to(SOUTH)))))
        .startsWith("FORBIDDEN targets[0].region: ");
  }

  @Test
  void whoeverItIsSharedWithNoMoreDoesNotSeeIt() {
    cluster.done(
        ACME,
        new ShareImage(NORTH.value(), image.imageId().value(), List.of(), List.of(BOLD.value())));

    assertThat(cluster.refusal(BOLD, new Command.SubmitCopy(copy("t", image, to(NORTH)))))
        .isEqualTo("NOT_FOUND imageId: there is no image %s in region %s", image.imageId(), NORTH);
  }
}
