package io.sealift.system.installation;

import java.util.Locale;

/** How a user looks at a platform and changes it, as shell commands. */
enum HostPlatform {
  PROXMOX(
      "proxmox:files",
      """
      vm() { pvesh get /nodes/localhost/qemu | jq -e ".[] | select(.name == \\"$1\\").vmid"; }
      disk() { cp $(qm imitate path $(qm config $(vm $1) | sed -n 's/^scsi0: //p')) got.qcow2; }
      count() { pvesh get /nodes/localhost/qemu | jq 'map(select(.name | test("^web"))) | length'; }
      foreign() { qm create 900 --name $1; qm template 900; }
      """),
  INCUS(
      "incus",
      """
      disk() { rm -rf out; mkdir out; incus image export -q --vm $1 out/; mv out/*.qcow2 got.qcow2; }
      count() { incus image list -f json | jq 'map(select(.properties.description | test("^web"))) | length'; }
      foreign() {
        echo '{architecture: x86_64, creation_date: 1, properties: {description: mine}}' >metadata.yaml
        tar -cf mine.tar metadata.yaml; incus image import -q mine.tar got.qcow2 --alias $1; }
      """),
  REGISTRY(
      "registry:localhost:5002/vm/web",
      """
      disk() { rm -rf out; skopeo copy -q docker://localhost:5002/vm/$1 dir:out
        tar -xOf out/$(jq -r '.layers[0].digest[7:]' out/manifest.json) disk/disk.qcow2 >got.qcow2; }
      count() { skopeo list-tags docker://localhost:5002/vm/web | jq '.Tags - ["latest"] | length'; }
      foreign() { skopeo copy -q docker://localhost:5002/vm/web docker://localhost:5002/vm/$1; }
      """),
  GLANCE(
      "glance",
      """
      disk() { openstack image save --file got.qcow2 $1; }
      count() { openstack image list -f json | jq 'map(select(.Name | test("^web"))) | length'; }
      foreign() { openstack image create --disk-format qcow2 --file got.qcow2 $1; }
      """);

  /** The value of {@code --into}. */
  final String into;

  /**
   * {@code disk NAME} writes a template's disk to {@code got.qcow2}. {@code count} prints the
   * number of web's templates. {@code foreign NAME} creates an object of the user.
   */
  final String functions;

  HostPlatform(String into, String functions) {
    this.into = into;
    this.functions = functions;
  }

  String unit() {
    return "sealift-follow@web-" + name().toLowerCase(Locale.ROOT);
  }
}
