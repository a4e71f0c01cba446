// The commands that start a VM from an image. They follow docs/start-a-vm.md.
import { quoted } from '../parts/basics.js';
const GIB = 2 ** 30;
const MOST_LETTERS = 40;

/** A name for files and for the objects of all platforms, such as "web-7". */
const stemOf = ({ family, version }) => `${(family.slice(0, MOST_LETTERS).toLowerCase().match(/[a-z0-9]+/g) || ['image']).join('-')}-${version}`;

/** The ID replaces a name that would read as an option, or that a terminal would not show. */
function sourceOf({ imageId, owner, family, version, region }, isShared) {
  const name = /^[\p{L}\d][^\p{C}/]*$/u.test(family) ? `${isShared ? owner + '/' : ''}${family}:${version}` : imageId;
  return `${quoted(name)} --region ${quoted(region)}`;
}

const step = (text, ...lines) => ({ text, lines });

function onDisk({ source, stem, isShared, isEarly }, start) {
  const create = `sealift disk create ${source} --output vm1.qcow2${isShared ? ' --key service' : ''}`;
  return isEarly ? [step('use.serve.socket', `sealift image serve ${source} --socket ${stem}.sock`), step('use.link', `${create} --linked ${stem}.sock`), start] : [step('use.disk', create), start];
}

const shown = (field) => `$(sealift disk show vm1.qcow2 --json | jq -r ${quoted(field)})`;

const serveHere = ({ source, stem }) => step('use.serve', `sealift image serve ${source} --url-file ${stem}.urls`);

const serveToOthers = (facts) => step('use.serve.others', `${serveHere(facts).lines[0]} --listen :443 --host "$(hostname -f)" --certificate site.pem --private-key site.key`);

const withUrl = ({ stem }, text, ...lines) => step(text, `URL=$(head -1 ${stem}.urls)`, ...lines);

const download = ({ stem }) => `wget -O ${stem}.qcow2 "$URL"`;

const qemuMachine = ({ isArm, isUefi }) => (isArm ? 'aarch64 -machine virt -bios /usr/share/qemu-efi-aarch64/QEMU_EFI.fd' : `x86_64${isUefi ? ' -bios /usr/share/ovmf/OVMF.fd' : ''}`);

const KUBEVIRT_UEFI = JSON.stringify({ spec: { template: { spec: { domain: { firmware: { bootloader: { efi: { secureBoot: false } } } } } } } });

const RECIPES = {
  QEMU: (vm) => onDisk(vm, step('use.qemu', `eval "qemu-system-${qemuMachine(vm)} -accel kvm -accel tcg -cpu max -m 2048 -nographic ${shown('.qemu')}"`)),
  libvirt: (vm) => onDisk(vm, step('use.libvirt', `eval "${shown('.libvirtSecret[]')}"`,
    `eval "virt-install --name vm1 --memory 2048 --import --osinfo linux2022 --noautoconsole${vm.isUefi ? ' --boot uefi' : ''} ${shown('.virtInstall')}"`)),
  Proxmox: (vm) => [serveHere(vm), withUrl(vm, 'use.proxmox',
    `pvesh create /nodes/localhost/storage/local/download-url --content import --filename ${vm.file} --url "$URL"`,
    'VM=$(pvesh get /cluster/nextid)',
    `qm create "$VM" --name vm1 --memory 2048 --net0 virtio,bridge=vmbr0 --boot order=virtio0 --virtio0 local-lvm:0,import-from=local:import/${vm.file}${vm.isUefi ? ' --bios ovmf --efidisk0 local-lvm:1,efitype=4m' : ''}`,
    'qm start "$VM"')],
  KubeVirt: (vm) => [serveToOthers(vm), withUrl(vm, 'use.start',
    `virtctl create vm --name vm1 --memory 2Gi --volume-import "type:http,url:$URL,size:${vm.gibibytes}Gi" > vm1.yaml`,
    vm.isUefi ? `kubectl patch --local -f vm1.yaml --type merge -p '${KUBEVIRT_UEFI}' -o yaml | kubectl create -f -` : 'kubectl create -f vm1.yaml')],
  OpenStack: (vm) => [serveToOthers(vm), withUrl(vm, 'use.glance',
    `glance image-create-via-import --name ${vm.stem} --disk-format qcow2 --container-format bare --import-method web-download --uri "$URL"${vm.isUefi ? ' --property hw_firmware_type=uefi' : ''}${vm.isArm ? ' --property hw_architecture=aarch64' : ''}`),
  step('use.nova', `openstack server create --image ${vm.stem} --flavor m1.small --network private vm1`)],
  Incus: (vm) => [serveHere(vm), withUrl(vm, 'use.start', download(vm),
    `printf 'architecture: ${vm.isArm ? 'aarch64' : 'x86_64'}\\ncreation_date: %s\\n' "$(date +%s)" > metadata.yaml`,
    'tar -czf metadata.tar.gz metadata.yaml',
    `incus image import metadata.tar.gz ${vm.stem}.qcow2 --alias ${vm.imageId}`,
    `incus launch ${vm.imageId} vm1 --vm -c security.secureboot=false${vm.isUefi ? '' : ' -c security.csm=true'}`)],
  wget: (vm) => [serveHere(vm), withUrl(vm, 'use.download', download(vm))],
};

export const PLATFORMS = Object.keys(RECIPES);
export const UNTESTED = ['Proxmox', 'KubeVirt', 'OpenStack', 'Incus'];
export const WITHOUT_URL = ['QEMU', 'libvirt'];

/** Returns [{text, lines}]: the name of an instruction, and its commands. `isEarly` means that the image's copy still runs. */
export const stepsOf = (platform, image, { isShared, isEarly }) => RECIPES[platform]({
  source: sourceOf(image, isShared),
  stem: stemOf(image),
  // Two names can have one stem. A platform that keeps an older file must not start the wrong image.
  file: `${image.imageId}.qcow2`,
  imageId: image.imageId,
  gibibytes: Math.ceil(image.disks[0].sizeBytes / GIB),
  isUefi: /uefi/i.test(image.bootMode),
  isArm: /arm64/i.test(image.architecture),
  isShared,
  isEarly,
});
