package io.sealift.client.transfer;

import io.sealift.api.TransferApi;
import io.sealift.api.TransferApi.DownloadJson;
import io.sealift.api.TransferApi.UploadJson;
import io.sealift.client.ApiClient;
import io.sealift.copy.ImageId;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.disk.Blocks;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.SegmentFileName;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The permission from a coordinator to transfer an image's data to or from one agent. It expires
 * after a while.
 *
 * @param certificateSha256 SHA-256 of the agent's certificate, 64 hexadecimal digits
 */
public record TransferOffer(Endpoint endpoint, String certificateSha256, List<OfferedDisk> disks) {
  static final String WRONG_MAP = "the agent's block map does not fit the image; verify the image";

  private static final int MAX_DISKS = 64;

  public TransferOffer {
    disks = List.copyOf(disks);
    if (disks.isEmpty() || disks.size() > MAX_DISKS) {
      throw new IllegalArgumentException("an offer must name 1 to %d disks".formatted(MAX_DISKS));
    }
  }

  /** Returns new offers. Needed when a ticket has expired or an agent has stopped. */
  @FunctionalInterface
  public interface Source {
    /** Returns a new offer for the same disks. */
    TransferOffer fetch() throws IOException, InterruptedException;
  }

  /**
   * One disk of the offer.
   *
   * @param dataSegments for a download: the segments that hold data
   * @param dataBytes for a download: the bytes of the blocks that are not empty
   * @param uploads for an upload: the segments that the image already has, with their attempts
   */
  public record OfferedDisk(
      SnapshotId snapshotId,
      SnapshotGeometry geometry,
      String ticket,
      SortedSet<Integer> dataSegments,
      long dataBytes,
      Map<Integer, String> uploads) {
    public OfferedDisk {
      if (!dataSegments.isEmpty()
          && (dataSegments.first() < 0 || dataSegments.last() >= geometry.segmentCount())) {
        throw new IllegalArgumentException("the offer has a segment outside of its disk");
      }
    }

    /** Refuses an agent's block map that lacks data or has too much. */
    public void requireFits(Collection<Blocks> map) throws TransferRefusedException {
      if (map.stream().mapToLong(Blocks::bytes).sum() != dataBytes
          || !map.stream().map(Blocks::segment).collect(Collectors.toSet()).equals(dataSegments)) {
        throw new TransferRefusedException(WRONG_MAP);
      }
    }
  }

  /** Asks a coordinator where to download an image. */
  public static Source ofDownload(ApiClient client, ImageId image) {
    return () -> of(client.call(TransferApi.DOWNLOAD_IMAGE.of(image)));
  }

  /** Asks a coordinator where to upload the disks of an import. */
  public static Source ofUpload(ApiClient client, String jobId) {
    return () -> of(client.call(TransferApi.UPLOAD_IMPORT.of(jobId)));
  }

  public static TransferOffer of(DownloadJson answer) throws IOException {
    return of(
        answer.endpoint(),
        answer.certificateSha256(),
        answer.disks().stream()
            .map(
                disk ->
                    new OfferedDisk(
                        disk.snapshotId(),
                        disk.geometry(),
                        disk.ticket(),
                        new TreeSet<>(disk.dataSegments()),
                        disk.dataBytes(),
                        Map.of())));
  }

  private static TransferOffer of(UploadJson answer) throws IOException {
    return of(
        answer.endpoint(),
        answer.certificateSha256(),
        answer.disks().stream()
            .map(
                disk ->
                    new OfferedDisk(
                        disk.snapshotId(),
                        disk.geometry(),
                        disk.ticket(),
                        new TreeSet<>(),
                        0,
                        disk.sealedSegments().stream()
                            .collect(
                                Collectors.toMap(
                                    SegmentFileName::segment, file -> file.attempt().value())))));
  }

  private static TransferOffer of(Endpoint agent, String certificate, Stream<OfferedDisk> disks)
      throws IOException {
    try {
      return new TransferOffer(agent, certificate, disks.toList());
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot read the coordinator's offer: " + e.getMessage(), e);
    }
  }

  /**
   * Reads a coordinator's mode. For one of a newer release it is FULL, which every setting allows.
   */
  public static Transfer transferOf(String word) {
    return Stream.of(Transfer.values())
        .filter(mode -> mode.word().equals(word))
        .findAny()
        .orElse(Transfer.FULL);
  }
}
