package io.sealift.system.simulation.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.client.follow.SpaceCheck;
import io.sealift.client.follow.TemplateOwnershipTag;
import io.sealift.client.follow.TemplateSpec;
import io.sealift.client.follow.VmTemplatePlatform;
import io.sealift.client.report.CommandFailure;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/**
 * A hypervisor in memory. As on Proxmox, a change takes several steps, and a fault can come between
 * any two.
 */
public final class MemoryPlatform implements VmTemplatePlatform {
  /** The effect of a fault on a pass. */
  public enum Fault {
    ERROR,
    CRASH
  }

  private final Simulation simulation;
  private final Map<String, Template> templates = new LinkedHashMap<>();
  private final Map<String, byte[]> disks = new HashMap<>();
  private BiConsumer<Integer, byte[]> observer = (version, disk) -> {};
  private IntConsumer removalObserver = version -> {};
  private Fault fault = Fault.ERROR;
  private double faultPercent;
  private boolean isFull;
  private int created;
  private int interruptions;

  MemoryPlatform(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Gives each later step this chance of a fault. */
  public void setFault(Fault kind, double percent) {
    fault = kind;
    faultPercent = percent;
  }

  public void setFull(boolean hasNoSpace) {
    isFull = hasNoSpace;
  }

  /** Passes on the version and the disk of each template that becomes current. */
  public void observe(BiConsumer<Integer, byte[]> next) {
    observer = observer.andThen(next);
  }

  /** Passes on each version that loses the name without a successor. */
  public void observeRemovals(IntConsumer next) {
    removalObserver = removalObserver.andThen(next);
  }

  /** Counts the changes that a fault has ended midway. */
  public int interruptions() {
    return interruptions;
  }

  /** Returns the disk that a new VM would get. */
  public Optional<byte[]> currentDisk() {
    return current().map(template -> disks.get(template.id()));
  }

  Optional<Template> current() {
    return templates.values().stream().filter(Template::isCurrent).findFirst();
  }

  void wipe() {
    templates.clear();
    disks.clear();
  }

  @Override
  public List<Template> list() {
    return List.copyOf(templates.values());
  }

  @Override
  public boolean acceptsNonDiskImages() {
    return true;
  }

  @Override
  public Optional<SpaceCheck> spaceCheck(TemplateSpec template) {
    return Optional.of(new SpaceCheck("the hypervisor", 1, isFull ? 0 : 1, 1));
  }

  @Override
  public void add(TemplateSpec template, DiskFiles files)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag tag = template.tag();
    assertThat(templates.values())
        .as("a host recognises its template of version %d, and makes no second one", tag.version())
        .noneMatch(old ->
            old.tag().version() == tag.version()
                && old.tag().contentHash().equals(tag.contentHash()));
    String id = "vm-" + ++created;
    templates.put(id, new Template(id, tag, false, false));
    step();
    disks.put(id, Files.readAllBytes(files.write().get(0)));
    step();
    templates.put(id, new Template(id, tag, true, false));
    step();
  }

  @Override
  public void makeCurrent(Template wanted, List<Template> others)
      throws IOException, InterruptedException {
    assertThat(wanted.isComplete()).as("%s is complete before it gets the name", wanted).isTrue();
    for (Template old : others) {
      templates.put(old.id(), new Template(old.id(), old.tag(), true, false));
      step();
    }
    templates.put(wanted.id(), new Template(wanted.id(), wanted.tag(), true, true));
    observer.accept(wanted.tag().version(), Objects.requireNonNull(disks.get(wanted.id())));
    step();
  }

  @Override
  public void removeName(Template current) throws IOException, InterruptedException {
    step();
    removalObserver.accept(current.tag().version());
    templates.put(current.id(), new Template(current.id(), current.tag(), true, false));
    step();
  }

  @Override
  public void remove(Template template) throws IOException, InterruptedException {
    assertThat(current().map(Template::id))
        .as("the current template stays")
        .isNotEqualTo(Optional.of(template.id()));
    step();
    templates.remove(template.id());
    disks.remove(template.id());
  }

  private void step() throws IOException, InterruptedException {
    SimulatedProcess pass = simulation.currentProcess().orElseThrow();
    pass.sleep(simulation.between(Duration.ofMillis(10), Duration.ofMillis(300)));
    if (simulation.chance(faultPercent)) {
      interruptions++;
      if (fault == Fault.CRASH) {
        pass.kill();
        pass.requireAlive();
      }
      throw new IOException("the hypervisor fails");
    }
  }
}
