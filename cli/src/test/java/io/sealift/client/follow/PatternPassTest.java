package io.sealift.client.follow;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi.HostReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The decisions of a pattern, with a platform in memory. {@code FollowPatternIT} uses real ones.
 */
final class PatternPassTest {
  private static final RegionId SOUTH = new RegionId("south");

  private final FakeEffects effects = new FakeEffects();
  private final List<String> notes = new ArrayList<>();
  private final ImageFollowUpdater.Host host =
      new ImageFollowUpdater.Host(
          "pve1", InstantSource.fixed(Instant.EPOCH), true, true, true, true);
  private List<ImageFollowConfig> otherEntries = List.of();
  private Optional<String> trust = Optional.empty();
  private int version = 1;
  private Path home;
  private FollowPaths paths;

  private final class FakeEffects implements PatternPass.Effects {
    final Set<String> templates = new TreeSet<>();
    final Map<String, HostReport> reports = new TreeMap<>();
    final Set<String> cleanedNames = new TreeSet<>();
    final List<String> updates = new ArrayList<>();
    Optional<SiteImageCatalog> catalog = Optional.empty();

    @Override
    public SiteImageCatalog catalog() throws IOException {
      return catalog.orElseThrow(() -> new IOException("the site is down"));
    }

    /** A name's ending says how its pass goes. */
    @Override
    public HostReport update(ImageFollowConfig entry) throws IOException, CommandFailure {
      String image = entry.image();
      updates.add(image);
      Path directory = Files.createDirectories(paths.workDirectory(entry));
      Files.writeString(directory.resolve(image + ".qcow2"), "");
      if (image.endsWith("iso")) {
        throw new UnfitImageException(image + " is an ISO image");
      } else if (image.endsWith("hangs")) {
        throw new IllegalStateException("killed");
      }
      Optional<String> error =
          Optional.of("no space").filter(any -> image.endsWith("fails") || catalog.isEmpty());
      HostReport report = host.report(entry, Optional.of(version), error);
      LastFollowResult.after(Optional.empty(), report, Instant.EPOCH, Optional.empty(), false, true)
          .save(directory, UserMessages.to(notes::add));
      report(report);
      if (error.isPresent()) {
        throw CommandFailure.refused(error.get());
      }
      templates.add(image);
      return report;
    }

    @Override
    public boolean hasTemplates(ImageFollowConfig entry) {
      return templates.contains(entry.image());
    }

    @Override
    public void cleanUp(ImageFollowConfig entry) {
      cleanedNames.add(entry.image());
    }

    @Override
    public void report(HostReport report) {
      reports.put(report.image(), report);
    }

    @Override
    public void removeReport(HostReport report) {
      reports.remove(report.image());
    }
  }

  @BeforeEach
  void createHome(@TempDir Path directory) {
    home = directory;
    paths = new FollowPaths(Map.of("HOME", directory.toString()), "?");
  }

  private ImageFollowConfig entry(String image, String name) {
    return new ImageFollowConfig(
        image, SOUTH, name, "incus", "", 2, Map.of(), Optional.empty(), Optional.empty(), trust);
  }

  private PatternPass.Result pass() throws Exception {
    ImageFollowConfig pattern = entry("till*", "till*");
    Files.createDirectories(paths.workDirectory(pattern));
    effects.updates.clear();
    return new PatternPass(pattern, otherEntries, paths, host, effects, UserMessages.to(notes::add))
        .run();
  }

  private PatternPass.Result pass(String... names) throws Exception {
    effects.catalog = Optional.of(TestSite.catalogOf(List.of(names), version));
    return pass();
  }

  private static String[] tills(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(number -> "till-" + number)
        .toArray(String[]::new);
  }

  private Path cacheOf(String image) throws CommandFailure {
    return paths.workDirectory(entry(image, image));
  }

  @Test
  void aPatternWithoutAMatchWaits() throws Exception {
    assertThat(pass("web")).isEqualTo(new PatternPass.Result(List.of(), Optional.empty()));
    assertThat(pass("web", "till-1").reports()).hasSize(1);
  }

  @Test
  void aFailureStopsNoOtherNameAndComesLastInLaterPasses() throws Exception {
    CommandFailure failure = pass("till-fails", "till-2").failure().orElseThrow();

    assertThat(failure).hasMessage("1 of 2 names have failed: till-fails");
    assertThat(failure.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(effects.templates).containsExactly("till-2");
    pass("till-fails", "till-2");
    assertThat(effects.updates).containsExactly("till-2", "till-fails");
  }

  @Test
  void theNameOfAKilledPassComesLast() {
    assertThatThrownBy(() -> pass("till-hangs", "till-2")).hasMessage("killed");
    assertThatThrownBy(() -> pass("till-hangs", "till-2")).hasMessage("killed");

    assertThat(effects.templates).containsExactly("till-2");
  }

  @Test
  void changingNamesCannotAddMoreThanFiftyTemplates() throws Exception {
    assertThat(pass(tills(1, 51)).failure()).isPresent();
    assertThat(effects.reports.get("till-51"))
        .extracting(HostReport::error)
        .asString()
        .contains("limit of 50");
    assertThat(cacheOf("till-51")).doesNotExist();

    assertThat(pass(tills(100, 400)).failure()).isPresent();
    assertThat(effects.templates).hasSize(50);
    assertThat(effects.reports).hasSize(50);

    effects.templates.remove("till-7");
    assertThat(pass("till-100").failure()).isEmpty();
    assertThat(effects.reports).containsOnlyKeys("till-100");
  }

  @Test
  void aNameThatLeavesTheSiteLosesItsReportButNotItsDisksOrItsRollbackGuard() throws Exception {
    pass("till-1", "till-2");
    Path guard = Files.createFile(paths.rollbackStateFile(entry("till-1", "till-1")));

    assertThat(pass("till-2").failure()).isEmpty();

    assertThat(effects.reports).containsOnlyKeys("till-2");
    assertThat(cacheOf("till-1").resolve("till-1.qcow2")).exists();
    assertThat(guard).exists();
    assertThat(effects.cleanedNames).containsExactly("till-1");
  }

  @Test
  void anUnfitImageIsSkippedWithOneLineUntilItsNextVersion() throws Exception {
    assertThat(pass("till-iso").failure()).isEmpty();
    pass("till-iso");

    assertThat(effects.updates).isEmpty();
    assertThat(notes).hasSize(1).allMatch(line -> line.startsWith("skipped: "));
    assertThat(effects.reports).isEmpty();
    assertThat(cacheOf("till-iso")).doesNotExist();
    version = 2;
    pass("till-iso");
    assertThat(effects.updates).containsExactly("till-iso");
  }

  @Test
  void aNameThatThePlatformDoesNotAllowIsReportedUntilItHasItsOwnEntry() throws Exception {
    assertThat(pass("till_1").failure()).isPresent();
    assertThat(effects.reports.get("till_1"))
        .extracting(HostReport::error)
        .asString()
        .contains("--as");

    otherEntries = List.of(entry("till_1", "till-1"));

    assertThat(pass("till_1").failure()).isEmpty();
    assertThat(effects.reports).isEmpty();
  }

  @Test
  void anUnsignedNameIsReportedButCreatesNothing() throws Exception {
    requirePrograms("ssh-keygen");
    assertThat(
            new ProcessBuilder("ssh-keygen", "-qt", "ed25519", "-N", "", "-f", home + "/key")
                .start()
                .waitFor())
        .isZero();
    trust = Optional.of(home + "/key.pub");

    assertThat(pass("till-1").failure().orElseThrow().exitCode()).isEqualTo(ExitCode.REFUSED);

    assertThat(effects.updates).isEmpty();
    assertThat(cacheOf("till-1")).doesNotExist();
    assertThat(effects.reports.get("till-1"))
        .extracting(HostReport::error)
        .asString()
        .contains("sign");
  }

  @Test
  void anEntryForOneNameTakesPrecedenceOverThePattern() throws Exception {
    pass(tills(1, 3));
    otherEntries = List.of(entry("till-1", "till-1"), entry("till-2", "base"));

    pass(tills(1, 3));

    assertThat(effects.updates).containsExactly("till-3");
    assertThat(cacheOf("till-1").resolve("till-1.qcow2")).exists();
    assertThat(effects.reports).containsOnlyKeys("till-1", "till-3");
  }

  @Test
  void eachNameReportsAnOutageOfTheSiteAndKeepsItsCache() throws Exception {
    pass(tills(1, 2));
    effects.catalog = Optional.empty();

    assertThatThrownBy(this::pass).hasMessage("the site is down");

    assertThat(effects.reports.values()).hasSize(2).allMatch(report -> report.error().isPresent());
    assertThat(cacheOf("till-1").resolve("till-1.qcow2")).exists();
  }
}
