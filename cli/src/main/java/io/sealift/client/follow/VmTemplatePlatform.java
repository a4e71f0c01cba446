package io.sealift.client.follow;

import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A virtualization platform that stores VM templates, such as Proxmox or Incus. The platform holds
 * all state, so an interrupted update needs no recovery log. Not thread-safe.
 */
public interface VmTemplatePlatform {
  /**
   * A template or image on the platform that Sealift has created for a {@link ImageFollowConfig}.
   * Sealift knows it by its {@link TemplateOwnershipTag}.
   *
   * @param id the platform's name for it
   * @param isComplete false if its import has not ended
   * @param isCurrent whether it has the configured template name, from which users create VMs
   */
  record Template(String id, TemplateOwnershipTag tag, boolean isComplete, boolean isCurrent) {}

  /** Writes the disks of a new template into the cache. */
  @FunctionalInterface
  interface DiskFiles {
    /**
     * Downloads the disks, and returns their qcow2 files, the system disk first.
     *
     * @throws InsufficientSpaceException if the cache or the platform lacks the space
     */
    List<Path> write() throws IOException, InterruptedException, CommandFailure;
  }

  /**
   * Validates the {@code image follow} settings against the platform, without changing anything.
   * Otherwise, invalid settings would go unnoticed until the next version arrives.
   */
  default void check() throws IOException, InterruptedException, CommandFailure {}

  /**
   * Returns the templates that Sealift has created for this {@link ImageFollowConfig}, and changes
   * nothing.
   *
   * @throws CommandFailure with {@code REFUSED} if a foreign template uses the configured template
   *     name
   */
  List<Template> list() throws IOException, InterruptedException, CommandFailure;

  /**
   * Returns the needed and the free space for a new template. Empty if the platform does not report
   * its space.
   *
   * @throws UnfitImageException if the platform cannot run the image
   * @throws CommandFailure with {@code USAGE} if the user sets an option that Sealift sets itself
   */
  default Optional<SpaceCheck> spaceCheck(TemplateSpec template)
      throws IOException, InterruptedException, CommandFailure {
    return Optional.empty();
  }

  /**
   * Returns how many bytes of temporary files {@link #add} writes into the cache, in addition to
   * the downloaded disks.
   */
  default long scratchBytes(TemplateSpec template) {
    return 0;
  }

  /**
   * Adds a template, but does not make it current. Each VM or image must be created with its
   * ownership tag, so that the next run recognizes it if this process is killed.
   *
   * @param disks downloads the disks; call it as late as possible, so that invalid settings fail
   *     before the download
   * @throws CommandFailure if the platform refuses the template, or {@link DiskFiles#write} fails
   */
  void add(TemplateSpec template, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure;

  /**
   * Makes a complete template the current one: moves the configured template name to it from {@code
   * others}, along with the user's tags and permissions.
   */
  void makeCurrent(Template target, List<Template> others)
      throws IOException, InterruptedException, CommandFailure;

  /**
   * Takes the configured template name and the user's tags from the current template, which stays
   * under its numbered name. The next {@link #makeCurrent} passes the tags and permissions on.
   */
  void removeName(Template current) throws IOException, InterruptedException;

  /**
   * Returns the reason why an old template must be kept, or empty if it may be removed. Checking
   * first keeps failed removals out of the platform's log.
   */
  default Optional<String> reasonToKeep(Template template)
      throws IOException, InterruptedException {
    return Optional.empty();
  }

  /**
   * Deletes a template.
   *
   * @throws TemplateInUseException if the platform finds that VMs need it
   * @throws IOException if the platform refuses for another reason
   */
  void remove(Template template) throws IOException, InterruptedException;

  /** Whether the platform can use an image that is no hard disk, such as an ISO image. */
  default boolean acceptsNonDiskImages() {
    return false;
  }

  /**
   * Whether the platform copies only the data out of a sparse qcow2 file, and keeps no reference to
   * it. The cache can then be updated in place. A platform that uploads the file itself would also
   * send its holes.
   */
  default boolean readsSparseFiles() {
    return false;
  }

  default boolean supportsMultipleDisks() {
    return false;
  }
}
