package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReservedSettingsTest {
  private static void require(String kind, String key, String value) throws CommandFailure {
    ReservedSettings.require(TestSite.entry(kind, "", Map.of(key, value)));
  }

  @ParameterizedTest
  @CsvSource({
    "glance, disk_format, vmdk",
    "glance, container_format, ova",
    "glance, id, 1",
    "glance, name, a",
    "glance, tags, a",
    "glance, owner, a",
    "glance, os_hidden, true",
    "glance, os_hash_value, 0",
    "glance, data, a",
    "dir, disk_format, iso",
    "dir, mode, 600",
    "incus, sealift.mark, a",
    "incus, disk_format, raw",
    "registry, io.sealift.mark, a",
    "registry, disk_format, raw",
    "proxmox, description, a",
    "proxmox, desc, a",
    "proxmox, Name, a",
    "proxmox, templ, 1"
  })
  void aSettingCannotContradictTheBytesOrTheOwnershipTag(String kind, String key, String value) {
    assertThatThrownBy(() -> require(kind, key, value))
        .isInstanceOfSatisfying(
            CommandFailure.class,
            failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.USAGE));
  }

  @ParameterizedTest
  @CsvSource({
    "glance, disk_format, raw",
    "glance, min_disk, 20",
    "glance, visibility, public",
    "dir, disk_format, raw",
    "incus, os, Debian",
    "registry, org.example.team, a",
    "proxmox, startup, order=1",
    "proxmox, numa, 1",
    "proxmox, tags, a"
  })
  void otherSettingsPass(String kind, String key, String value) {
    assertThatCode(() -> require(kind, key, value)).doesNotThrowAnyException();
  }
}
