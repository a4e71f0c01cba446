package io.sealift.coordinator.policy.imports;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an import says about its file and its machine. */
class ImportedFromTest {
  private static final String CHECKSUM = "sha256:" + "a".repeat(64);
  private static final ImportedFrom FILE =
      new ImportedFrom(
          Optional.of("https://images.example/web.qcow2"), Optional.of(CHECKSUM), empty());

  private final TestName web = new TestName();

  private ImportRequest request(String architecture, ImportedFrom file) {
    String token = "t-" + web.cluster.next();
    return new ImportRequest(
        token,
        NORTH.value(),
        "web",
        empty(),
        List.of(TestDigests.disk(200L << 20, token)),
        Optional.empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        empty(),
        Optional.of(architecture),
        Optional.of("Debian"),
        Optional.of(file),
        Optional.empty(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  @Test
  void copiesHaveItAndARestoreFindsItInTheStores() {
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.stores.backUp();
    BootFindings found =
        BootFindings.NONE.withContent(Optional.of(BootFindings.DiskContent.SYSTEM));
    web.imported(ACME, request("arm64", FILE).withForce(true).withFindings(Optional.of(found)));

    web.stores.restore();
    web.work();

    assertThat(web.version(2).importedFrom()).contains(FILE);
    assertThat(
            ExtendedImageAttributes.of(web.cluster.state, web.image(2, SOUTH).imageId()).traits())
        .extracting(
            ExtendedImageAttributes.Traits::platform,
            ExtendedImageAttributes.Traits::architecture,
            ExtendedImageAttributes.Traits::bootMode,
            ExtendedImageAttributes.Traits::content)
        .containsExactly(
            Optional.of("Debian"), Optional.of("arm64"), Optional.of("UEFI"), found.content());
  }

  @Test
  void anotherAccountsCopyDoesNotGetTheFile() {
    Image shared = web.imported(ACME, request("x86_64", FILE));
    web.share(shared, true);

    web.cluster.accepted(
        BOLD,
        new Command.SubmitCopy(
            web.copy(shared.imageId().value(), TestImages.named(NORTH, "own", empty()))));

    VersionId copy = new ImageNameId(BOLD, "own").version(1);
    assertThat(web.cluster.state.names().images(copy)).hasSize(1);
    assertThat(Version.of(web.cluster.state, copy).importedFrom()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://me:secret@host/a",
        "https://host/a?token=secret",
        "file:///secret",
        "https://host/secret\u001b"
      })
  void anAddressWithASecretIsRefusedAndNotRepeated(String address) {
    ImportedFrom file = new ImportedFrom(Optional.of(address), Optional.of(CHECKSUM), empty());

    assertThat(web.refusal(submitImport(request("x86_64", file))))
        .contains("importedFrom.address")
        .doesNotContain("secret");
  }

  @Test
  void anUnknownArchitectureOrChecksumIsRefused() {
    assertThat(web.refusal(submitImport(request("sparc", FILE))))
        .contains("must be one of i386, x86_64, arm64");
    assertThat(
            web.refusal(
                submitImport(
                    request("i386", new ImportedFrom(empty(), Optional.of("md5:0"), empty())))))
        .contains("importedFrom.checksum");
  }
}
