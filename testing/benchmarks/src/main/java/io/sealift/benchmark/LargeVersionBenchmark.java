package io.sealift.benchmark;

import io.sealift.benchmark.large.DiskBlocks;
import io.sealift.benchmark.large.LargeDisk;
import io.sealift.benchmark.large.ResticOverLink;
import io.sealift.benchmark.large.StepCost;
import io.sealift.benchmark.large.Timeline;
import io.sealift.benchmark.large.TwoSites;
import io.sealift.benchmark.large.WeeklyPeer;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.measure.ResultGroupBuilder;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.SampleSeries;
import io.sealift.benchmark.measure.WorkDirectory;
import io.sealift.client.report.QuantityFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Measures the weekly versions of a {@link LargeDisk}, each once. The third version is the ordinary
 * week; the second one has four times its updates. The first size has only real files. Each further
 * size consists of copies of that disk, and shows whether the time grows in proportion.
 *
 * @param disks has the {@link DebianVersion}s
 */
record LargeVersionBenchmark(
    BenchOptions options, Path disks, Consumer<String> progress, Consumer<ResultGroup> done) {
  /** The default size, and the least one for which the goals hold. */
  private static final long DATA_BYTES = 4L << 30;

  /** Space for the raw and the qcow2 file, and for two compressed versions in two stores. */
  private static final double SPACE_FACTOR = 3.7;

  /** The same with the copies of the host, restic and rsync. */
  private static final double SPACE_FACTOR_WITH_PEERS = 12;

  private static final double MIB = 1 << 20;
  private static final String TITLE = "a large disk";
  private static final String RELEASE = "release";
  private static final String FIRST = "first version";
  private static final String SECOND = "second version";
  private static final String WEEK = "third version";
  private static final String REBUILT = "rebuilt";
  private static final String OVER_LINK = ", at 100 Mbit/s and 50 ms";

  /** An import of the newest version ends where that of a new one would start its job. */
  private static final String UNCHANGED_IMPORT = "image import --name web --region north";

  private static final int WEEKS = 12;

  /** {@code keptBytes} is the branch's space for this version and all before it. */
  private record Version(String title, long dataBytes, StepCost cost, long keptBytes) {
    double sentShare() {
      return (double) cost.linkBytes() / dataBytes;
    }
  }

  private interface Scenario {
    Version run(TwoSites sites, LargeDisk disk) throws IOException, InterruptedException;
  }

  void measure() throws IOException, InterruptedException {
    long realBytes = options.firstSize(DATA_BYTES);
    Optional<String> missing =
        TwoSites.missing().or(() -> missingSpace(SPACE_FACTOR_WITH_PEERS * realBytes));
    if (missing.isPresent()) {
      done.accept(ResultGroup.skipped(TITLE, missing.get()));
      return;
    }
    Version week = inNewCluster(realBytes, 1, this::realDisk);
    reportSameChange(week, inNewCluster(0, 1, this::threeWeeks));
    for (long bytes : options.furtherSizes()) {
      int copies = Math.max(1, Math.round((float) bytes / realBytes));
      Optional<String> noSpace = missingSpace(SPACE_FACTOR * copies * week.dataBytes());
      if (noSpace.isPresent()) {
        done.accept(ResultGroup.skipped(TITLE, noSpace.get()));
      } else {
        inNewCluster(realBytes, copies, (sites, disk) -> largerDisk(sites, disk, week));
      }
    }
  }

  private Optional<String> missingSpace(double bytes) {
    Path directory = options.directory.toAbsolutePath();
    return directory.toFile().getUsableSpace() >= bytes
        ? Optional.empty()
        : Optional.of(
            "less than %s free in %s".formatted(QuantityFormat.bytes((long) bytes), directory));
  }

  /** Each disk needs its own cluster, because a site would reuse the data of another disk. */
  private Version inNewCluster(long realBytes, int copies, Scenario scenario)
      throws IOException, InterruptedException {
    try (WorkDirectory work = new WorkDirectory(options.directory.toAbsolutePath());
        TwoSites sites = new TwoSites(work.path())) {
      LargeDisk disk = new LargeDisk(disks, work.path().resolve("disk.raw"), realBytes, copies);
      progress.accept("creating a disk and two sites in " + work.path());
      disk.createParts();
      sites.open();
      return scenario.run(sites, disk);
    }
  }

  /** Returns the ordinary week. */
  private Version realDisk(TwoSites sites, LargeDisk disk)
      throws IOException, InterruptedException {
    disk.create(1);
    Version first = release(sites, disk, FIRST);
    report(first, table(first, List.of()));
    follow(sites, first);

    disk.update(2);
    Version second = release(sites, disk, SECOND);
    progress.accept(second.title() + ", image follow: " + sites.follow().line());
    for (WeeklyPeer peer : peers()) {
      if (peer.missing().isEmpty()) {
        progress.accept("preparing " + peer.label());
        peer.prepare(disk.qcow2());
      }
    }

    Optional<ResticOverLink> restic =
        options.quick || ResticOverLink.missing().isPresent()
            ? Optional.empty()
            : Optional.of(ResticOverLink.prepare(sites, disk.qcow2()));

    disk.update(3);
    Version week = release(sites, disk, WEEK);
    reportWeek(sites, disk, first, second, week);
    Version last = disk.hasPrograms() ? furtherWeeks(sites, disk, first) : week;
    if (options.quick) {
      follow(sites, last);
      sites.verifyHost(disk.file());
      return week;
    }

    // The same week again, over the limited link. The sites forget it, because they keep one
    // version.
    disk.create(2);
    release(sites, disk, SECOND + " again");
    sites.limitLink();
    disk.update(3);
    weekOverLink(sites, disk, restic);
    rebuiltDisk(sites, disk, restic);
    return week;
  }

  /** Debian has updates for only two weeks, so the others are made from the programs. */
  private Version furtherWeeks(TwoSites sites, LargeDisk disk, Version first)
      throws IOException, InterruptedException {
    Version last = first;
    for (int week = 4; week <= WEEKS; week++) {
      disk.replaceFiles(week);
      last = release(sites, disk, "version %d".formatted(week), first.dataBytes(), disk.file());
    }
    ResultGroupBuilder table = table(last, List.of());
    table.add(
        "space of 12 versions / one; the last 9 weeks only replace 30 files each",
        (double) last.keptBytes() / first.keptBytes(),
        "x",
        Requirements.TWELVE_VERSIONS_TO_ONE);
    report(last, table);
    return last;
  }

  private Version threeWeeks(TwoSites sites, LargeDisk disk)
      throws IOException, InterruptedException {
    disk.create(1);
    Version first = release(sites, disk, FIRST);
    report(first, table(first, List.of()));
    disk.update(2);
    release(sites, disk, SECOND);
    disk.update(3);
    return release(sites, disk, WEEK);
  }

  /** Both disks have the same Debian with the same updates. */
  private void reportSameChange(Version week, Version debianAlone) {
    double factor = (double) week.dataBytes() / debianAlone.dataBytes();
    ResultGroupBuilder table = table(debianAlone, List.of());
    table.add(
        String.format(Locale.ROOT, "agents, the same week in %.1f times the data / this", factor),
        week.cost().agentsCpuSeconds() / debianAlone.cost().agentsCpuSeconds(),
        "x the processor time",
        Requirements.sameChangeInMoreData(factor));
    report(debianAlone, table);
  }

  private void weekOverLink(TwoSites sites, LargeDisk disk, Optional<ResticOverLink> restic)
      throws IOException, InterruptedException {
    Version week = release(sites, disk, WEEK + OVER_LINK);
    ResultGroupBuilder table = table(week, List.of());
    List<Timeline.Phase> way = wholeWay(sites, disk, week, table);
    table.add(
        "writes to the host's cache / changed bytes",
        (double) way.getLast().writtenBytes() / disk.changedBytes(3),
        "x",
        Requirements.CACHE_WRITES_TO_CHANGE);
    if (restic.isPresent()) {
      List<Timeline.Phase> theirs = restic.get().send(disk.qcow2());
      Timeline.addTo(table, "restic", theirs);
      table.add(
          "up to the host's disk / restic",
          Timeline.seconds(way) / Timeline.seconds(theirs),
          "x the time",
          Requirements.WEEK_AT_HOST_TO_RESTIC);
    }
    report(week, table);
  }

  /**
   * Runs the host's pass, and adds the timeline to the table. Returns the phases up to the host's
   * cache, which corresponds to the file that restic restores.
   */
  private List<Timeline.Phase> wholeWay(
      TwoSites sites, LargeDisk disk, Version version, ResultGroupBuilder table)
      throws IOException, InterruptedException {
    List<Timeline.Phase> phases = new ArrayList<>(version.cost().phases());
    phases.addAll(follow(sites, version).phases());
    sites.verifyHost(disk.file());
    Timeline.addTo(table, "Sealift", phases);
    return phases.subList(0, phases.size() - 1);
  }

  private void reportWeek(
      TwoSites sites, LargeDisk disk, Version first, Version second, Version week)
      throws IOException, InterruptedException {
    double floor = DiskBlocks.readAndHashSeconds(disk.file());
    ResultGroupBuilder table = table(week, sendWithPeers(disk));
    Timeline.addTo(table, "Sealift", week.cost().phases());
    table.add(
        "a qcow2 file / a raw one, until the job starts",
        sites.time(true, UNCHANGED_IMPORT, disk.qcow2())
            / sites.time(true, UNCHANGED_IMPORT, disk.file()),
        "x the time",
        Requirements.QCOW2_IMPORT_TO_RAW);
    table.add("updated packages", disk.updatedPackages(), "packages");
    table.add("changed blocks", 100.0 * disk.changedBytes(3) / week.dataBytes(), "%");
    table.add(
        "changed blocks of the second version",
        100.0 * disk.changedBytes(2) / second.dataBytes(),
        "%");
    table.add(
        "the second version / this one",
        second.cost().seconds() / week.cost().seconds(),
        "x the time",
        Requirements.SECOND_TO_THIRD);
    for (String site : List.of(TwoSites.OFFICE, TwoSites.BRANCH)) {
      table.add(
          site + ", writes / changed bytes",
          (double) week.cost().usage(site).writtenBytes() / disk.changedBytes(3),
          "x",
          Requirements.SITE_WRITES_TO_CHANGE);
    }
    table.add(
        "space of 3 versions / one",
        (double) week.keptBytes() / first.keptBytes(),
        "x",
        Requirements.THREE_VERSIONS_TO_ONE);
    table.add("floor: CPU time to read and hash the data once", floor, "s");
    table.toTime(RELEASE, WeeklyPeer.RESTIC.label(), Optional.of(Requirements.WEEK_TO_RESTIC));
    table.toTime(RELEASE, WeeklyPeer.RSYNC.label(), Optional.empty());
    table.add(
        "branch / its first copy",
        week.cost().cpuSeconds(TwoSites.BRANCH) / first.cost().cpuSeconds(TwoSites.BRANCH),
        "x the processor time",
        Requirements.BRANCH_WEEK_TO_FIRST_COPY);
    table.add(
        "client / floor",
        week.cost().cpuSeconds(TwoSites.CLIENT) / floor,
        "x the processor time",
        Requirements.CLIENT_WEEK_TO_FLOOR);
    report(week, table);
  }

  private void rebuiltDisk(TwoSites sites, LargeDisk disk, Optional<ResticOverLink> restic)
      throws IOException, InterruptedException {
    disk.rebuild();
    Version rebuilt = release(sites, disk, REBUILT + OVER_LINK);
    ResultGroupBuilder table = table(rebuilt, List.of());
    var _ = wholeWay(sites, disk, rebuilt, table);
    if (restic.isPresent()) {
      List<Timeline.Phase> theirs = restic.get().send(disk.qcow2());
      Timeline.addTo(table, "restic", theirs);
      table.add(
          "up to the site / restic",
          rebuilt.cost().seconds() / Timeline.seconds(theirs.subList(0, theirs.size() - 1)),
          "x the time",
          Requirements.REBUILT_TO_RESTIC);
    }
    // Without a limit on their link, for their bytes.
    var unusedPeers = sendWithPeers(disk);
    Version small = inNewCluster(0, 1, this::rebuiltDebian);
    table.add(
        "this disk / Debian alone",
        rebuilt.sentShare() / small.sentShare(),
        "x the traffic for each byte",
        Requirements.MAX_TRAFFIC);
    report(rebuilt, table);
  }

  private Version rebuiltDebian(TwoSites sites, LargeDisk disk)
      throws IOException, InterruptedException {
    disk.create(3);
    release(sites, disk, "Debian alone");
    disk.rebuild();
    return release(sites, disk, "Debian alone, rebuilt");
  }

  private Version largerDisk(TwoSites sites, LargeDisk disk, Version realWeek)
      throws IOException, InterruptedException {
    Version week = threeWeeks(sites, disk);
    ResultGroupBuilder table = table(week, List.of());
    table.add(
        "%d times the data / the real disk".formatted(disk.copies()),
        week.cost().seconds() / realWeek.cost().seconds(),
        "x the time",
        Requirements.largerWeekToSmaller(disk.copies()));
    report(week, table);
    return week;
  }

  private Version release(TwoSites sites, LargeDisk disk, String name)
      throws IOException, InterruptedException {
    return release(sites, disk, name, disk.dataBytes(), disk.toQcow2());
  }

  private Version release(TwoSites sites, LargeDisk disk, String name, long dataBytes, Path file)
      throws IOException, InterruptedException {
    String content = disk.copies() == 1 ? "real files" : "real files and scrambled copies of them";
    String title = "%s of %s, %s".formatted(QuantityFormat.bytes(dataBytes), content, name);
    progress.accept(title + ": importing");
    StepCost cost = sites.release(file);
    progress.accept(title + ": " + cost.line());
    return new Version(title, dataBytes, cost, sites.bytesOfAllVersions());
  }

  private StepCost follow(TwoSites sites, Version version)
      throws IOException, InterruptedException {
    String title = version.title() + ", image follow";
    StepCost cost = sites.follow();
    progress.accept(title + ": " + cost.line());
    ResultGroupBuilder table = new ResultGroupBuilder(List.of());
    table.add("time", cost.seconds(), "s");
    cost.addRoles(table, version.dataBytes());
    table.report(title, done);
    return cost;
  }

  private List<WeeklyPeer> peers() {
    return options.quick ? List.of() : List.of(WeeklyPeer.values());
  }

  private List<Outcome> sendWithPeers(LargeDisk disk) throws IOException, InterruptedException {
    List<Outcome> outcomes = new ArrayList<>();
    for (WeeklyPeer peer : peers()) {
      Optional<String> missing = peer.missing();
      if (missing.isPresent()) {
        outcomes.add(new Outcome.NotMeasured(peer.label(), missing.get()));
        continue;
      }
      long dataBytes = disk.dataBytes();
      Sample sample = peer.send(disk.qcow2());
      progress.accept(
          String.format(
              Locale.ROOT,
              "%s: %.1f s, %.1f CPU s, sent %.2f MiB",
              peer.label(),
              sample.seconds(),
              sample.cpuSeconds(),
              sample.sentBytes() / MIB));
      outcomes.add(new SampleSeries(peer.label(), dataBytes, List.of(sample)));
    }
    return outcomes;
  }

  private static ResultGroupBuilder table(Version version, List<Outcome> peers) {
    List<Outcome> cases = new ArrayList<>(peers);
    cases.add(0, new SampleSeries(RELEASE, version.dataBytes(), List.of(version.cost().total())));
    ResultGroupBuilder table = new ResultGroupBuilder(cases);
    table.add("link to the branch", version.cost().linkBytes() / MIB, "MiB");
    version.cost().addRoles(table, version.dataBytes());
    return table;
  }

  private void report(Version version, ResultGroupBuilder table) {
    table.judgedIf(options.firstSize(DATA_BYTES) >= DATA_BYTES).report(version.title(), done);
  }
}
