package io.sealift.client.transfer;

import io.sealift.client.ApiClient;
import io.sealift.client.ClientTunnels;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.ProxySettings;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.protocol.api.TransferApi.UploadJson;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The permission from a coordinator to transfer an image's data to or from one agent. It expires
 * after a while.
 *
 * @param certificateSha256 SHA-256 of the agent's certificate, 64 hexadecimal digits
 */
public record AgentTransferPermit(
    AgentDialers agent, ProxySettings proxies, String certificateSha256, List<OfferedDisk> disks) {

  private static final int MAX_DISKS = 64;

  public AgentTransferPermit {
    disks = List.copyOf(disks);
    if (disks.isEmpty() || disks.size() > MAX_DISKS) {
      throw new IllegalArgumentException("an offer must name 1 to %d disks".formatted(MAX_DISKS));
    }
  }

  /**
   * Supplies an agent's address and fresh tickets. Called again when a ticket has expired or an
   * agent has stopped.
   */
  @FunctionalInterface
  public interface Source {
    /** Fetches an agent's address and fresh tickets for the same disks. */
    AgentTransferPermit fetch() throws IOException, InterruptedException;

    /**
     * Returns the transfer mode to use: {@code requestedMode} if the settings of the snapshot's
     * region allow it, and otherwise the region's mode.
     */
    default TransferMode allowedMode(SnapshotId snapshot, TransferMode requestedMode) {
      return requestedMode;
    }

    /**
     * Reports that a snapshot is corrupt, so that the next {@link #fetch} selects another copy.
     *
     * @throws CorruptDataException if no other copy is available
     */
    default void reject(SnapshotId snapshot, CorruptDataException cause)
        throws IOException, InterruptedException {
      throw cause;
    }
  }

  /**
   * One disk to transfer, with the ticket that authorizes the transfer.
   *
   * @param digest for a download: the digest that the received data must match
   * @param uploaded for an upload: the segments that the image already has
   * @param hasBase for an upload: whether the region has an older version of the disk
   */
  public record OfferedDisk(
      SnapshotId snapshotId,
      SnapshotGeometry geometry,
      String ticket,
      Optional<DiskDigest> digest,
      Set<Integer> uploaded,
      boolean hasBase) {
    public OfferedDisk(
        SnapshotId snapshotId,
        SnapshotGeometry geometry,
        String ticket,
        Optional<DiskDigest> digest,
        Set<Integer> uploaded) {
      this(snapshotId, geometry, ticket, digest, uploaded, false);
    }
  }

  /** Asks a coordinator where to upload the disks of an import. */
  public static Source ofUpload(ApiClient client, String jobId) {
    return () -> of(client.call(TransferApi.UPLOAD_IMPORT.of(jobId)), client.tunnels());
  }

  public static AgentTransferPermit of(DownloadJson response, ClientTunnels tunnels)
      throws IOException {
    return of(
        tunnels.agentDialers(
            response.endpoint(), response.others(), response.tunnel(), response.tunnelAgent()),
        tunnels.proxies(),
        response.certificateSha256(),
        response.disks().stream()
            .map(disk ->
                new OfferedDisk(
                    disk.snapshotId(),
                    disk.geometry(),
                    disk.ticket(),
                    Optional.of(disk.digest()),
                    Set.of())));
  }

  private static AgentTransferPermit of(UploadJson response, ClientTunnels tunnels)
      throws IOException {
    return of(
        tunnels.agentDialers(
            response.endpoint(), response.others(), response.tunnel(), response.tunnelAgent()),
        tunnels.proxies(),
        response.certificateSha256(),
        response.disks().stream()
            .map(disk ->
                new OfferedDisk(
                    disk.snapshotId(),
                    disk.geometry(),
                    disk.ticket(),
                    Optional.empty(),
                    disk.sealedSegments().stream()
                        .map(SegmentFileName::segment)
                        .collect(Collectors.toSet()),
                    disk.baseSnapshotId().isPresent())));
  }

  private static AgentTransferPermit of(
      AgentDialers agent, ProxySettings proxies, String certificate, Stream<OfferedDisk> disks)
      throws IOException {
    try {
      return new AgentTransferPermit(agent, proxies, certificate, disks.toList());
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot read the coordinator's offer: " + e.getMessage(), e);
    }
  }

  /**
   * Parses a transfer mode from the API. An unknown mode falls back to {@code FULL}, which is
   * always allowed.
   */
  public static TransferMode parseTransferMode(String word) {
    return Stream.of(TransferMode.values())
        .filter(mode -> mode.lowerCaseName().equals(word))
        .findAny()
        .orElse(TransferMode.FULL);
  }
}
