# The long tests, each week and on request.
name: sweeps
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  sweep:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        test:
          - CopySimulationTest
          - RepairSimulationTest
          - RestoreSimulationTest
          - YearSimulationTest
          - VersionSimulationTest
          - OlderVersionTest
          - FaultSweepIT
          - ParserFuzzIT
          - DecoderFuzzIT
          - FuzzTargetTest
          - KafkaPortAttackIT
          - PortAttackIT
          - WrongClockIT
          - LastingHarmIT
          - CloneIT
          - KeptClusterIT
          - MachineChangesIT
          - LargeBaseIT
          - LongLinkIT
          - SiteTrafficIT
          - IdleSiteIT
          - IdleRoutersIT
          - StoreSetupIT
          - UpIT
          - JoinAttackIT
          - SiteAloneIT
          - VersionsIT
          - RestartIT
          - TransferResumeIT
          - StallIT
          - LargeSimulationTest
          - ComposeDashboardsIT
          - RolesIT
          - JoinConsoleIT
          - RegionsIT
          - PublicCertificateIT
          - VaultRegionIT
          - SlowCopiesIT
          - RoleStartIT
          - RepeatedCommandsIT
          - RestingAgentsIT
          - ArchiveConsoleIT
          - BadRoutersIT
          - BootIT
          - KillEverythingIT
          - BackupPageIT
          - FullDiskIT
          - ComposeFaultsIT
          - ComposeGuideIT
          - ComposeReplaceIT
          - ComposeRotationIT
          - BucketSpeedIT -Dtests.jvm=-Xmx1g
          - RepeatedBuildIT -Pdist
          - FollowIT -Pdist
          - TutorialIT -Pdist
          - LostStateIT -Pdist
          - InstallIT -Pdist
          - UpgradeIT -Pdist
          - TemplateBootIT
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/java
      - run: sudo apt-get update && sudo apt-get install -y qemu-utils acl socat vde2 mmdebstrap debian-archive-keyring systemd-container nftables
      - if: endsWith(matrix.test, 'BootIT') || startsWith(matrix.test, 'TutorialIT')
        run: sudo apt-get install -y qemu-system-x86 ovmf genisoimage libvirt-daemon libvirt-clients virtinst
      - if: matrix.test == 'FaultSweepIT' || matrix.test == 'CloneIT' || matrix.test == 'StoreSetupIT' || matrix.test == 'VaultRegionIT' || startsWith(matrix.test, 'BucketSpeedIT')
        run: |
          "$CONDA/bin/conda" create -y -p "$RUNNER_TEMP/servers" --override-channels -c conda-forge seaweedfs=4.18 vault=2.0.1
          echo "$RUNNER_TEMP/servers/bin" >>"$GITHUB_PATH"
      # Full disks and power cuts need root.
      - run: sudo -E env "PATH=$PATH" ./sealift test ${{ matrix.test }} -Dsealift.long=true -Dsealift.simulation.seeds=3000
  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/java
      - run: ./sealift compose up --s3-vault && ./sealift compose status && ./sealift compose down --volumes
      - run: sudo -E env "PATH=$PATH" deploy/compose/rehearse
