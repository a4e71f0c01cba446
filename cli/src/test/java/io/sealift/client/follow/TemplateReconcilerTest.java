package io.sealift.client.follow;

import static io.sealift.client.follow.TestSite.image;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.follow.VmTemplatePlatform.Template;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.view.SiteImage;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of a pass, on a platform in memory. {@code FollowIT} uses real ones. */
final class TemplateReconcilerTest {
  private static final long GIB = 1L << 30;

  private final MemoryPlatform platform = new MemoryPlatform();
  private final List<String> notes = new ArrayList<>();
  private Map<String, String> settings = Map.of();
  private Optional<Long> reserve = Optional.of(0L);
  private int keep = 2;
  private Path cache;
  private TestSite site;
  private boolean wasRefused;

  @BeforeEach
  void createCache(@TempDir Path directory) throws IOException {
    cache = Files.createDirectory(directory.resolve("web-incus"));
    site = new TestSite(cache);
  }

  /** Each change takes one step, and the process dies before the step with a chosen number. */
  static final class MemoryPlatform implements VmTemplatePlatform {
    final Map<String, Template> templates = new TreeMap<>();
    int stepsLeft = Integer.MAX_VALUE;
    boolean refusesRemovals;
    boolean isFull;
    long scratchBytes;

    /** How many templates fit. Empty if the platform reports no space. */
    Optional<Integer> places = Optional.empty();

    private int ids;

    private void step(String id, Optional<Template> next) {
      if (stepsLeft-- == 0) {
        throw new IllegalStateException("killed");
      }
      templates.compute(id, (key, old) -> next.orElse(null));
    }

    private void set(String id, TemplateOwnershipTag tag, boolean isComplete, boolean isCurrent) {
      step(id, Optional.of(new Template(id, tag, isComplete, isCurrent)));
    }

    @Override
    public List<Template> list() {
      return List.copyOf(templates.values());
    }

    @Override
    public Optional<SpaceCheck> spaceCheck(TemplateSpec template) {
      long complete = templates.values().stream().filter(Template::isComplete).count();
      return places.map(all -> new SpaceCheck("the pool", GIB, (all - complete) * GIB, all * GIB));
    }

    @Override
    public long scratchBytes(TemplateSpec template) {
      return scratchBytes;
    }

    @Override
    public void add(TemplateSpec template, DiskFiles disks)
        throws IOException, InterruptedException, CommandFailure {
      TemplateOwnershipTag tag = template.tag();
      String id = "t" + ++ids;
      set(id, tag, false, false);
      assertThat(disks.write()).isNotEmpty();
      if (isFull) {
        throw new IOException("no space");
      }
      set(id, tag, true, false);
    }

    @Override
    public void makeCurrent(Template wanted, List<Template> others) {
      others.forEach(other -> set(other.id(), other.tag(), true, false));
      set(wanted.id(), wanted.tag(), wanted.isComplete(), true);
    }

    @Override
    public void removeName(Template current) {
      set(current.id(), current.tag(), true, false);
    }

    @Override
    public void remove(Template template) throws IOException {
      if (refusesRemovals) {
        throw new IOException("a clone needs it");
      }
      step(template.id(), Optional.empty());
    }

    List<String> names() {
      return templates.values().stream()
          .map(
              it -> it.tag().version() + (it.isComplete() ? "" : "?") + (it.isCurrent() ? "*" : ""))
          .toList();
    }
  }

  /** The region has these images. All but the latest one are withdrawn. */
  private Optional<Integer> pass(SiteImage latest, SiteImage... withdrawn) throws Exception {
    site.offer(latest, withdrawn);
    var config =
        new ImageFollowConfig(
            "web",
            TestSite.SOUTH,
            "web",
            "incus",
            "",
            keep,
            settings,
            Optional.empty(),
            reserve,
            Optional.empty());
    TemplateReconciler reconciler =
        new TemplateReconciler(
            new TemplateDiskCache(cache, config),
            platform,
            Optional.empty(),
            UserMessages.to(notes::add));
    reconciler.run(site, site.seen(config, false, UserMessages.to(notes::add)));
    wasRefused = reconciler.removalFailed();
    return reconciler.version();
  }

  private void release(int... versions) throws Exception {
    for (int version : versions) {
      assertThat(pass(image(version, true, 1))).contains(version);
    }
  }

  @Test
  void theNewestVersionsStayAndEachIsExportedOnce() throws Exception {
    release(1, 2, 3, 3);

    assertThat(platform.names()).containsExactly("2", "3*");
    assertThat(site.exports).isEqualTo(3);
  }

  @Test
  void anIsoImageMakesNoTemplate(@TempDir Path work) throws Exception {
    requirePrograms("genisoimage", "qemu-img");
    release(1);
    String script = "mkdir t && genisoimage -quiet -o iso t && qemu-img convert -O qcow2 iso disk";
    assertThat(new ProcessBuilder("sh", "-c", script).directory(work.toFile()).start().waitFor())
        .isZero();
    site.content = Optional.of(work.resolve("disk"));

    assertThatThrownBy(() -> release(2)).hasMessageContaining("is an ISO image and no hard disk");
    assertThat(platform.names()).containsExactly("1*");
  }

  @Test
  void aRollbackMovesTheNameBackAlsoIfTheVersionWasDeleted() throws Exception {
    release(1, 2, 1);

    assertThat(platform.names()).containsExactly("1*");
    assertThat(site.exports).isEqualTo(2);
  }

  @Test
  void anOlderVersionThatIsWithdrawnGoes() throws Exception {
    release(1, 2);

    pass(image(2, true, 1), image(1, false, 1));

    assertThat(platform.names()).containsExactly("2*");
  }

  @Test
  void aRegionThatIsBehindTakesNoHostBack() throws Exception {
    release(2, 3);

    assertThat(pass(image(1, true, 1, 3, 2))).contains(3);

    assertThat(platform.names()).containsExactly("2", "3*");
  }

  @Test
  void aWithdrawnVersionLosesItsNameAlsoInARegionThatIsBehind() throws Exception {
    release(1, 2);

    assertThat(pass(image(1, true, 1, 3))).contains(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void afterAKillTheOldTemplateIsThereAndTheNextPassFinishes(int steps) throws Exception {
    release(1, 2);
    platform.stepsLeft = steps;

    assertThatThrownBy(() -> release(3)).hasMessage("killed");

    assertThat(platform.names()).containsAnyOf("2", "2*").doesNotContain("3?*");
    release(3);
    assertThat(platform.names()).containsExactly("2", "3*");
  }

  @Test
  void aFailedImportLeavesNothingBehind() throws Exception {
    release(1);
    platform.isFull = true;

    assertThatThrownBy(() -> release(2)).hasMessage("no space");

    assertThat(platform.names()).containsExactly("1*");
  }

  @Test
  void aRefusedRemovalIsAWarning() throws Exception {
    platform.refusesRemovals = true;

    release(1, 2, 3);

    assertThat(platform.names()).containsExactly("1", "2", "3*");
    assertThat(notes).contains("warning: kept the old template web.v1: a clone needs it");
    assertThat(wasRefused).isTrue();
  }

  @Test
  void otherSettingsReplaceTheTemplate() throws Exception {
    release(1);
    settings = Map.of("memory", "4096");

    release(1);

    assertThat(platform.templates).containsOnlyKeys("t2");
  }

  @Test
  void severalDisksAreRefusedBeforeTheirExport() {
    assertThatThrownBy(() -> pass(image(1, true, 2))).hasMessageContaining("has 2 disks");

    assertThat(site.exports).isZero();
  }

  private List<String> cached() throws IOException {
    return Directories.list(cache).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .toList();
  }

  /** Others use the same disk, so the margins are large. The reserve makes up the difference. */
  private void leaveInCache(long gibs) {
    reserve = Optional.of(cache.toFile().getUsableSpace() - gibs * GIB);
  }

  @Test
  void aFullPlatformIsRefusedWithItsNumbersBeforeTheDownload() throws Exception {
    release(1);
    platform.places = Optional.of(2);
    reserve = Optional.of(GIB / 2);

    assertThatThrownBy(() -> release(2))
        .isInstanceOf(InsufficientSpaceException.class)
        .hasMessageStartingWith(
            "web:2 needs 1.0 GiB in the pool, and 512.0 MiB must stay free, but only 1.0 GiB are"
                + " free");

    assertThat(site.exports).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"50, 5", "4000, 10"})
  void theUsualReserveIsATenthAndAtMostTenGib(long total, long kept) {
    ImageFollowConfig config = TestSite.entry("incus", "", Map.of());

    assertThat(new SpaceCheck("", GIB, (kept + 1) * GIB, total * GIB).isSufficient(config))
        .isTrue();
    assertThat(new SpaceCheck("", GIB + 1, (kept + 1) * GIB, total * GIB).isSufficient(config))
        .isFalse();
  }

  @Test
  void aFullCacheIsRefusedAndKeepsItsOlderCopy() throws Exception {
    release(1);
    leaveInCache(-100);

    assertThatThrownBy(() -> release(2))
        .isInstanceOf(InsufficientSpaceException.class)
        .hasMessageContaining("in the cache " + cache);

    assertThat(site.exports).isEqualTo(1);
    assertThat(cached()).containsExactly("web.qcow2");
  }

  @Test
  void thePlatformsOwnFilesInTheCacheCount() {
    leaveInCache(100);
    platform.scratchBytes = 200 * GIB;

    assertThatThrownBy(() -> release(1)).hasMessageContaining("needs 200.0 GiB in the cache");
  }

  @Test
  void theRestOfAKilledUpdateInPlaceGoesIfSpaceIsShort() throws Exception {
    Path unfinished = Files.write(cache.resolve("web.sparse.qcow2"), new byte[4096]);
    leaveInCache(-100);

    assertThatThrownBy(() -> release(1)).isInstanceOf(InsufficientSpaceException.class);
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void theCopyOfAnotherEntryGoesIfThatMakesRoom() throws Exception {
    Path other = Files.createDirectory(cache.resolveSibling("db-incus"));
    Files.createFile(other.resolve("lock"));
    TestSite.withLength(other.resolve("db.qcow2"), 200 * GIB);
    leaveInCache(-300);
    assertThatThrownBy(() -> release(1)).isInstanceOf(InsufficientSpaceException.class);
    assertThat(other.resolve("db.qcow2")).exists();

    leaveInCache(-100);
    // The file is sparse, so deleting it frees nothing.
    assertThatThrownBy(() -> release(1)).isInstanceOf(InsufficientSpaceException.class);
    assertThat(other.resolve("db.qcow2")).doesNotExist();
  }

  @Test
  void theOlderCopyGoesIfThatMakesRoom() throws Exception {
    release(1);
    TestSite.withLength(cache.resolve("web.qcow2"), 200 * GIB);
    leaveInCache(-100);

    // The sparse file frees nothing, so the check after its removal still refuses.
    assertThatThrownBy(() -> release(2)).isInstanceOf(InsufficientSpaceException.class);

    assertThat(cached()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"100, true", "-100, false"})
  void halfADownloadStaysOnlyBesideTheReserve(long leftGibs, boolean stays) throws Exception {
    leaveInCache(leftGibs);
    Path part = Files.createFile(cache.resolve("web.qcow2.part"));
    var config =
        new ImageFollowConfig(
            "web",
            TestSite.SOUTH,
            "web",
            "incus",
            "",
            keep,
            settings,
            Optional.empty(),
            reserve,
            Optional.empty());

    new TemplateDiskCache(cache, config).cleanUpAfterFailure();

    assertThat(Files.exists(part)).isEqualTo(stays);
  }

  @Test
  void aRollbackNeedsNoSpaceAndClearsWhatAKilledPassHasLeft() throws Exception {
    release(1, 2);
    for (String name :
        List.of("web.qcow2.part", "web.qcow2.part.state", "web-disk7.qcow2", "last.json")) {
      Files.createFile(cache.resolve(name));
    }
    Files.createFile(TemplateDiskCache.createScratchDirectory(cache).resolve("layer"));
    platform.places = Optional.of(2);
    leaveInCache(-100);

    release(1);

    assertThat(cached()).containsExactly("last.json");
  }

  @Test
  void aLowerKeepMakesRoomForTheNextVersion() throws Exception {
    platform.places = Optional.of(2);
    release(1, 2);
    assertThatThrownBy(() -> release(3)).isInstanceOf(InsufficientSpaceException.class);
    assertThat(platform.names()).containsExactly("1", "2*");

    keep = 1;
    release(3);

    assertThat(platform.names()).containsExactly("3*");
  }

  @Test
  void aLowerKeepRemovesNothingIfTheCommandFails() throws Exception {
    release(1, 2);
    keep = 1;
    platform.isFull = true;

    assertThatThrownBy(() -> release(3)).hasMessage("no space");

    assertThat(platform.names()).containsExactly("1", "2*");
  }

  @Test
  void aWithdrawnTemplateMakesRoomForTheNextVersion() throws Exception {
    platform.places = Optional.of(2);
    release(1, 2);

    pass(image(3, true, 1), image(1, false, 1));

    assertThat(platform.names()).containsExactly("2", "3*");
  }

  @Test
  void anUnfinishedTemplateThatCannotBeRemovedGetsNoSibling() {
    platform.isFull = true;
    platform.refusesRemovals = true;
    assertThatThrownBy(() -> release(1)).hasMessage("no space");

    assertThatThrownBy(() -> release(1)).hasMessageContaining("cannot remove the unfinished");

    assertThat(platform.names()).containsExactly("1?");
  }
}
