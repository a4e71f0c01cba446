name: ci
description: Runs .ci/run as root, because it installs programs, and some tests mount disks and create networks.
inputs:
  options:
    description: Options of .ci/run.
    default: ""
runs:
  using: composite
  steps:
    - uses: ./.github/actions/java
    - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
      with:
        node-version: 26
    - shell: bash
      env:
        OPTIONS: ${{ inputs.options }}
      run: |
        # Otherwise the tests of the sandbox are skipped.
        sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
        "$CONDA/bin/conda" create -y -p "$RUNNER_TEMP/mamba" --override-channels -c conda-forge micromamba packer
        # Ubuntu has no package of Packer, and newer releases come without the builder qemu.
        export PACKER_PLUGIN_PATH=$RUNNER_TEMP/packer-plugins
        "$RUNNER_TEMP/mamba/bin/packer" plugins install github.com/hashicorp/qemu
        sudo -E env "PATH=$PATH:$RUNNER_TEMP/mamba/bin" .ci/run $OPTIONS
