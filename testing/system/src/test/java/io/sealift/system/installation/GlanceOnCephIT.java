package io.sealift.system.installation;

import static io.sealift.system.installation.FollowingMachine.AWAIT_STALL;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** {@code image follow} with real Glance on real Ceph, judged by Nova's own RBD code. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GlanceOnCephIT {
  private static final String FOLLOW = "sealift image follow web --into glance --once";

  private Optional<Lab> lab = Optional.empty();
  private FollowingMachine cloud;

  @BeforeAll
  void setUp(@TempDir Path directory) throws IOException {
    lab = Optional.of(new Lab(directory));
    cloud = FollowingMachine.boot(lab.get());
    cloud.host("timeout 8m /mnt/platforms/start-glance ceph");
    release(1);
  }

  @AfterAll
  void stop() throws IOException {
    if (lab.isPresent()) {
      lab.get().close();
    }
  }

  private void release(int version) {
    cloud
        .machine()
        .run(
            "dd if=/dev/urandom of=web.raw bs=1M count=1 seek=%d conv=notrunc; truncate -s 64M web.raw"
                .formatted(version),
            "cp web.raw /mnt/%d.raw".formatted(version),
            "sealift image import web.raw --region north --wait");
  }

  /** Checks that Nova would clone the image, and that Ceph stores the bytes of this version. */
  private void assertCloneable(String name, int version) {
    assertThat(
            cloud.host(
                "openstack image show -f json %s | /mnt/platforms/ask-nova /mnt/%d.raw"
                    .formatted(name, version)))
        .contains("cloneable True, same bytes True, min_disk 1");
  }

  private List<String> names() {
    return cloud.host("openstack image list -f value -c Name").lines().toList();
  }

  @Test
  @Order(1)
  void theCloudConvertsTheImageAndNovaClonesIt() {
    cloud.host(FOLLOW);

    assertCloneable("web", 1);
  }

  @Test
  @Order(2)
  void aPassThatIsKilledDuringTheUploadOrTheImportLeavesOneCloneableImage() {
    release(2);
    cloud.host(
        "rm -f /run/stalled; touch /run/stall",
        "setsid " + FOLLOW + " >/dev/null 2>&1 &",
        AWAIT_STALL,
        "kill -9 -- -$!",
        "rm /run/stall");
    // While Ceph is paused, the import cannot end.
    cloud.host(
        "ceph osd pause",
        "setsid " + FOLLOW + " >pass.log 2>&1 &",
        "timeout 3m sh -c 'until grep -q \"waiting until Glance\" pass.log; do sleep 0.2; done'",
        "kill -9 -- -$!",
        "ceph osd unpause");

    cloud.host(FOLLOW);

    assertCloneable("web", 2);
    assertThat(names()).containsExactly("web", "web.v1");
  }

  @Test
  @Order(3)
  void anImageThatAServerHasClonedStaysWithoutAWarning() {
    cloud.host(
        "rbd clone --rbd-default-clone-format 1 images/$(openstack image show -f value -c id"
            + " web.v1)@snap images/server");

    assertThat(cloud.host(FOLLOW + " --keep 1 2>&1"))
        .contains("kept the old template web.v1: servers use it")
        .doesNotContain("warning");

    cloud.host("rbd rm images/server", FOLLOW + " --keep 1");
    assertThat(names()).containsExactly("web");
  }

  @Test
  @Order(4)
  void aFailedImportNamesItsReasonAndLeavesNoImage() {
    // Glance's conversion finds this program first.
    cloud.host("cp /bin/false /usr/local/bin/qemu-img");
    String output = cloud.exits(1, FOLLOW + " --as broken");
    cloud.host("rm /usr/local/bin/qemu-img");

    assertThat(output).contains("Glance has not imported the image: Task failed");

    assertThat(names()).containsExactly("web");
  }

  @Test
  @Order(5)
  void theRawFormatUploadsRawBytesAndReplacesMislabelledImages() {
    String options = " --as plain --set disk_format=raw";
    cloud.host(FOLLOW + options);
    assertCloneable("plain", 2);
    // Release 0.2.0 has uploaded qcow2 under the label raw, with the same ownership tag but for its
    // end.
    cloud.host(
"""
tag=$(openstack image show -f json plain | jq -r '.tags[0]'); id=$(openstack image show -f value -c id plain)
openstack image delete plain; qemu-img convert -O qcow2 /mnt/2.raw old.qcow2
for name in plain.v1 plain; do
  new=$(cat /proc/sys/kernel/random/uuid); old=${tag% format checked}; [ $name = plain ] || old=${old/web:2/web:1}
  openstack image create --id $new --tag "${old/$id/$new}" --disk-format raw --file old.qcow2 $name
done
""");

    assertThat(cloud.host(FOLLOW + options + " 2>&1"))
        .contains("removed the mislabelled template plain.v1");

    assertCloneable("plain", 2);
    assertThat(names()).containsExactly("plain", "web");
    assertThat(cloud.exits(2, FOLLOW + " --as wrong --set disk_format=vmdk"))
        .contains("must be qcow2 or raw");
  }
}
