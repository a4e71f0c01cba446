package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.IdSource;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.TransferApi.DownloadDiskJson;
import io.sealift.protocol.api.TransferApi.DownloadJson;
import io.sealift.protocol.api.TransferApi.UploadDiskJson;
import io.sealift.protocol.api.TransferApi.UploadJson;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TransferTicket;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tells users which agent to use for an upload or a download, and gives them a ticket for each
 * disk. Anybody who has a ticket can use it. So tickets are never logged, and a ticket becomes
 * invalid when one of its rights is withdrawn.
 */
public record TransferTicketIssuer(
    LiveAgents agents,
    TicketSigner tickets,
    IdSource ids,
    CatalogPolicy policy,
    LongSupplier epoch) {
  /** The lifetime of a ticket. A client that needs more time requests another ticket. */
  public static final Duration VALIDITY = Duration.ofMinutes(30);

  /**
   * A disk to upload, and the segments that are already uploaded.
   *
   * @param base an older snapshot in the region, which the upload can reuse
   */
  record Upload(
      SnapshotGeometry geometry,
      boolean compressed,
      PreparedSnapshot prepared,
      Optional<SnapshotId> base,
      Optional<FileSharing> sharing,
      Optional<Long> roomBytes,
      List<SegmentFileName> sealedSegments) {}

  record Download(SnapshotId snapshotId, SnapshotGeometry geometry, DiskDigest digest) {}

  /**
   * The disks for which to issue download tickets. They are stored in region {@code from}, and the
   * reader is in region {@code to}.
   */
  record Downloads(
      RegionId from,
      RegionId to,
      List<Download> disks,
      Set<AccessRight> rights,
      Optional<String> notice) {}

  /**
   * Returns the rights on which a ticket depends: the caller's access key, the image, and the
   * image's encryption key if a user chose it. Withdrawing any of them invalidates the ticket.
   */
  static Set<AccessRight> rights(RestCall call, ImageId image, KeyReference key) {
    Set<AccessRight> rights =
        new HashSet<>(
            Set.of(
                call.accessKey(),
                AccessRight.signIns(call.identity().accessKeyId(), call.identity().generation()),
                AccessRight.image(image)));
    if (key.isCustomerKey()) {
      rights.add(AccessRight.key(new KeyId(key.value())));
    }
    return rights;
  }

  UploadJson issueUploadTickets(
      CallerIdentity caller,
      CopyJobId jobId,
      RegionId region,
      List<Upload> disks,
      Set<AccessRight> rights,
      Instant now) {
    AgentRegistered agent = pickAgent(region, now);
    TaskHeader header =
        new TaskHeader(
            new TaskId(TaskId.PREFIX + ids.next()),
            1,
            jobId,
            region,
            Optional.of(epoch.getAsLong()));
    AccountId account = caller.account();
    Instant expires = tickets.now().plus(caller.capToKeyExpiry(VALIDITY, now));
    List<UploadDiskJson> diskTickets =
        disks.stream()
            .map(disk ->
                new UploadDiskJson(
                    disk.prepared().snapshotId(),
                    disk.geometry(),
                    tickets.sign(
                        new TransferTicket.Upload(
                            account,
                            header,
                            disk.geometry(),
                            disk.compressed(),
                            disk.prepared(),
                            disk.base(),
                            disk.sharing(),
                            disk.roomBytes(),
                            rights,
                            expires)),
                    disk.base(),
                    disk.sealedSegments()))
            .toList();
    return new UploadJson(
        agent.controlEndpoint(),
        agent.certificateSha256(),
        diskTickets,
        agent.others(),
        LiveAgents.tunnelForUsers(agent).isPresent(),
        LiveAgents.tunnelForUsers(agent));
  }

  DownloadJson issueDownloadTickets(CallerIdentity caller, Downloads downloads, Instant now) {
    RegionId region = downloads.from();
    AgentRegistered agent = pickAgent(region, now);
    AccountId account = caller.account();
    Instant expires = tickets.now().plus(caller.capToKeyExpiry(VALIDITY, now));
    List<DownloadDiskJson> diskTickets =
        downloads.disks().stream()
            .map(disk ->
                new DownloadDiskJson(
                    disk.snapshotId(),
                    disk.geometry(),
                    disk.digest(),
                    tickets.sign(
                        new TransferTicket.Download(
                            account,
                            region,
                            disk.snapshotId(),
                            disk.digest(),
                            downloads.rights(),
                            expires))))
            .toList();
    return new DownloadJson(
        agent.controlEndpoint(),
        agent.certificateSha256(),
        region,
        policy.transfer(account, region, downloads.to()).name().toLowerCase(Locale.ROOT),
        diskTickets,
        downloads.notice(),
        agent.others(),
        LiveAgents.tunnelForUsers(agent).isPresent(),
        LiveAgents.tunnelForUsers(agent));
  }

  private AgentRegistered pickAgent(RegionId region, Instant now) {
    return agents
        .pickForTransfer(region, now)
        .orElseThrow(() ->
            RefusedException.unavailable("region", "no agent of %s answers".formatted(region)));
  }
}
