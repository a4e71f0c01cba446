# A tag vVERSION tests, builds and publishes the archives, the apt repository and the container images of that version.
# REGISTRY is a variable of the repository: host and path of the registry for the images. Without it, no image is published.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
# The repository of a release must list the packages of the one before it.
concurrency: release
env:
  TAG: ${{ github.ref_name }}
  REGISTRY: ${{ vars.REGISTRY }}
  GH_REPO: ${{ github.repository }}
jobs:
  tests:
    uses: ./.github/workflows/full.yml
  # Runs Maven, its plugins and the built program, so it gets no secret and no right to write.
  build:
    needs: tests
    strategy:
      matrix:
        system: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/java
      - name: Compare the tag with the version in pom.xml
        # Without --non-recursive, each module would print its version.
        run: test "$TAG" = "v$(mvn -q -ntp --non-recursive help:evaluate -Dexpression=project.version -DforceStdout)"
      - name: Check the program's own number and the public key, and take the notes from the changelog
        run: |
          grep -Fx "version=${TAG#v}" common/src/main/resources/io/sealift/model/release/release.properties
          test -s deploy/dist/apt-keys.asc || { echo 'see "The signing key" in docs/dev/releasing.md' && exit 1; }
          deploy/dist/release-notes "${TAG#v}" "$GITHUB_SERVER_URL/$GH_REPO/blob/$TAG" <CHANGELOG.md >"notes-$(uname -m).md"
      - run: mvn -B -ntp -Pdist -DskipTests package
      - name: Try the Debian package
        run: |
          sudo apt-get update && sudo apt-get install -y ./deploy/dist/target/sealift_*.deb
          grep '^JAVA_VERSION="25\.' /usr/lib/sealift/runtime/release
          sealift demo --size 64MiB
      - name: Collect the files, with their bill of materials and checksums
        run: |
          mkdir release
          cp deploy/dist/target/{sealift[-_]*.{tar.gz,deb,cdx.json},SHA256SUMS-*} release
      - name: Build the images of this processor
        run: |
          mkdir images
          if [ -z "$REGISTRY" ]; then exit 0; fi
          for role in coordinator region-agent; do
            docker build --file deploy/images/Dockerfile --target "$role" --tag "$REGISTRY/$role:${TAG#v}-$(uname -m)" .
          done
          docker save --output "images/$(uname -m).tar" "$REGISTRY"/{coordinator,region-agent}:"${TAG#v}-$(uname -m)"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release-${{ matrix.system }}
          path: |
            release
            images
            notes-*.md
          if-no-files-found: error
          retention-days: 7
  # Only this job gets the signing key. It runs nothing that was built.
  repository:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      attestations: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: release-ubuntu-*
          merge-multiple: true
          path: built
      - name: Fetch the packages of all earlier releases, and check that this workflow has made them
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          shopt -s nullglob
          tags=$(gh release list --exclude-drafts --limit 1000 --json tagName --jq '.[].tagName')
          for tag in $tags; do gh release download "$tag" --pattern 'sealift_*.deb' --dir earlier; done
          for file in earlier/*.deb; do
            gh attestation verify "$file" --repo "$GH_REPO" --signer-workflow "$GH_REPO/.github/workflows/release.yml"
          done
      - name: Sign the list of all packages
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }}
        run: |
          shopt -s nullglob
          deploy/dist/repository apt earlier/*.deb built/release/*.deb
      # A file of a release can have only 2 GiB. So the archive has only the new packages, and is unpacked over the last one.
      - name: Pack the repository
        run: |
          mkdir -p signed/release && cd apt
          version=${TAG#v}
          tar --owner=0 --group=0 -cf ../signed/release/apt-repository.tar \
            pool/sealift_"${version/-/\~}"_*.deb sealift.asc dists/*/main dists/*/InRelease
          cd ../signed/release && sha256sum apt-repository.tar >SHA256SUMS-apt
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release-repository
          path: signed
          if-no-files-found: error
          retention-days: 7
  publish:
    needs: repository
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: release-*
          merge-multiple: true
      - name: Push the images of both processors, give them one name, and list their digests
        if: vars.REGISTRY != ''
        env:
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login --username "$REGISTRY_USER" --password-stdin "${REGISTRY%%/*}" <<<"$REGISTRY_PASSWORD"
          for file in images/*.tar; do docker load --input "$file"; done
          for role in coordinator region-agent; do
            for processor in x86_64 aarch64; do docker push "$REGISTRY/$role:${TAG#v}-$processor"; done
            docker buildx imagetools create --tag "$REGISTRY/$role:${TAG#v}" "$REGISTRY/$role:${TAG#v}"-{x86_64,aarch64}
            digest=$(docker buildx imagetools inspect "$REGISTRY/$role:${TAG#v}" --format '{{json .Manifest}}' | jq -er .digest)
            echo "$REGISTRY/$role@$digest" >>release/IMAGES
          done
      - name: Sign the provenance of all files
        uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: release/*
      - name: Publish the files, and a candidate such as v0.2.0-rc1 as a prerelease
        run: |
          case $TAG in *-*) candidate=true ;; *) candidate=false ;; esac
          gh release create "$TAG" --verify-tag --notes-file notes-x86_64.md --prerelease=$candidate release/*
        env:
          GH_TOKEN: ${{ github.token }}
