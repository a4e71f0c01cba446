package io.sealift.protocol.api;

import com.fasterxml.jackson.annotation.JsonView;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.DiskSketch;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request to upload an image. The engine checks the fields.
 *
 * @param disks empty if the client has not read its file yet. The coordinator then tries to
 *     recognize the file by {@code digest}, or by the checksum in {@code importedFrom}
 * @param digest the image's digest, if the client knows it from an earlier run; only without {@code
 *     disks}
 * @param baseId the id of an older image in the region. Blocks that this image already has are not
 *     uploaded. By default, the engine chooses the image
 * @param transfer {@code auto}, {@code plain}, {@code compact} or {@code full}; how the client
 *     sends blocks. By default, the image's rule decides, or else the cluster's settings.
 * @param label free text of the new version, 1 to 128 characters
 * @param version an existing version that the disks must match; the import then never creates a new
 *     version
 * @param bootMode {@code BIOS} or {@code UEFI}; by default, that of the version before, or else of
 *     the findings
 * @param architecture {@code i386}, {@code x86_64} or {@code arm64}; by default, that of the
 *     version before
 * @param platform the operating system, such as {@code Debian}; by default, that of the version
 *     before
 * @param findings the firmware and operating system that the client detected. The import is refused
 *     if they contradict an inherited value, or if the disk cannot boot with {@code bootMode}
 * @param signature from {@code ssh-keygen -Y sign -n sealift}, over the {@code toSign} data that a
 *     dry run of the import has returned. If another import has taken that version number, the
 *     reason of the refusal is {@code SIGNATURE_MISMATCH}
 * @param force true to allow all checks of the disk to fail
 * @param allow the checks of the disk that may fail
 */
@RecordBuilder
public record ImportRequest(
    String requestToken,
    String region,
    String name,
    Optional<String> description,
    List<Disk> disks,
    Optional<ImageDigest> digest,
    Optional<Boolean> encrypt,
    Optional<String> keyId,
    Optional<String> resourceGroup,
    Optional<Map<String, String>> tags,
    @JsonView(CopyTargetRequest.Hint.class) Optional<String> baseId,
    @JsonView(CopyTargetRequest.Hint.class) Optional<String> transfer,
    Optional<String> label,
    Optional<Integer> version,
    Optional<String> bootMode,
    Optional<String> architecture,
    Optional<String> platform,
    Optional<ImportedFrom> importedFrom,
    Optional<BootFindings> findings,
    @JsonView(CopyTargetRequest.Hint.class) Optional<String> signature,
    @JsonFlag boolean force,
    Optional<List<DiskCheck>> allow)
    implements ImportRequestBuilder.With {
  public ImportRequest {
    disks = List.copyOf(disks);
  }

  /** Whether the user accepts a disk that fails this check. */
  public boolean allows(DiskCheck check) {
    return force || allow.orElse(List.of()).contains(check);
  }

  /**
   * Returns the digest of this request's disks together with its boot facts. The list of disks must
   * not be empty.
   */
  public Build build() {
    return build(ImageDigest.of(disks.stream().map(Disk::digest).toList()));
  }

  /**
   * Returns the build that this request imports: the image digest {@code imageDigest}, with the
   * request's boot mode, architecture and platform.
   */
  public Build build(ImageDigest imageDigest) {
    return new Build(imageDigest, bootMode, architecture, platform);
  }

  /**
   * One disk. The system disk is first in the list.
   *
   * @param digest the digest of the disk's plain bytes. The import fails if the uploaded blocks do
   *     not match it
   * @param sketch lets regions find a similar image of another name. Without it, only equal images
   *     and versions of the same name save traffic
   */
  public record Disk(long sizeBytes, DiskDigest digest, Optional<DiskSketch> sketch) {
    public Disk(long sizeBytes, DiskDigest digest) {
      this(sizeBytes, digest, Optional.empty());
    }
  }
}
