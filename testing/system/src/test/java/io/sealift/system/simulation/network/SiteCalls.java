package io.sealift.system.simulation.network;

import io.sealift.agent.transfer.SignedRequestFields;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.blocks.disk.SegmentWriter;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.transfer.ChannelSegmentSource;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentOffer;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.client.ApiJson;
import io.sealift.client.RestFailure;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BufferedResponse;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.TransferApi.UploadComplete;
import io.sealift.protocol.api.TransferApi.UploadDiskJson;
import io.sealift.protocol.api.TransferApi.UploadJson;
import io.sealift.protocol.api.TransferApi.UploadedDisk;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.view.HostAccessKeyProof;
import io.sealift.protocol.view.HostApi;
import io.sealift.security.cipher.TransferCipher;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/**
 * The calls of a user or a host to one agent. Each call is tried once, and blocks in virtual time.
 * The command line's sender and receiver move the blocks.
 */
public record SiteCalls(SimulatedNetwork network, SimulatedProcess process, Endpoint control) {
  private static final int CONTROL_PORT = 7401;
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

  /** Lets an upload share the older version's files, but needs no sender of patches. */
  private static final TransferMode TRANSFER = TransferMode.PLAIN;

  private interface Transfer {
    void on(SealedChannel channel) throws FailureException;
  }

  public SiteCalls(SimulatedNetwork network, SimulatedProcess process, SimulatedMachine site) {
    this(network, process, Endpoint.of(site.name(), CONTROL_PORT));
  }

  /** Calls the host API. Throws {@link RestFailure} if the agent refuses. */
  public <Q, A> A call(AccessKey key, RegionId region, ApiRoute<Q, A> route, Q request)
      throws IOException, InterruptedException {
    return send(
        route.method(),
        route.path(),
        proof(key, region),
        ApiJson.encode(request),
        route.responseType());
  }

  public HostApi.SiteImages findImages(
      AccessKey key, RegionId region, HostApi.ImageSelector selector)
      throws IOException, InterruptedException {
    return call(key, region, HostApi.FIND_IMAGES, selector);
  }

  public HostApi.Greeting greet() throws IOException, InterruptedException {
    return send("GET", HostApi.GREET.path(), "", new byte[0], HostApi.Greeting.class);
  }

  private String proof(AccessKey key, RegionId region) throws IOException, InterruptedException {
    return HostAccessKeyProof.of(key, region, greet().challenge()).text();
  }

  /** Downloads a disk as a host of the site. */
  public byte[] readDisk(
      AccessKey key, RegionId region, SnapshotId snapshot, SnapshotGeometry geometry)
      throws IOException, InterruptedException {
    return download(proof(key, region), snapshot, geometry);
  }

  /** Downloads a disk with a coordinator's ticket, or with a host's proof. */
  public byte[] download(String ticket, SnapshotId snapshot, SnapshotGeometry geometry)
      throws IOException, InterruptedException {
    byte[] plain = new byte[Math.toIntExact(geometry.sizeBytes())];
    download(
        ticket,
        snapshot,
        geometry,
        (block, position) -> System.arraycopy(block, 0, plain, (int) position, block.length));
    return plain;
  }

  /** Passes each block that holds data to {@code sink}, with its position on the disk. */
  public void download(
      String ticket, SnapshotId snapshot, SnapshotGeometry geometry, ObjLongConsumer<byte[]> sink)
      throws IOException, InterruptedException {
    String path = "/v1/downloads/" + snapshot + "/";
    String list =
        send(
                "GET",
                path + "hashes",
                ticket,
                new byte[0],
                SegmentTransferHandshake.SegmentList.class)
            .hashes();
    try (var buffer = new VerifiedBlockBuffer(geometry.blockSizeBytes())) {
      DiskHashes hashes = DiskHashes.decode(geometry, Base64.getDecoder().decode(list));
      for (BlockSet blocks : hashes.dataBlocks()) {
        SegmentWriter writer =
            block ->
                sink.accept(
                    Arrays.copyOf(block.plain(), block.length()),
                    geometry.blockOffset(blocks.segment(), block.number()));
        transfer(
            path + blocks.segment(),
            ticket,
            channel -> {
              var source =
                  new ChannelSegmentSource(channel, geometry, blocks.segment(), bytes -> {});
              hashes.require(source.hashes());
              new SegmentReceiver(process, source.hashes(), writer, buffer, StopSignal.NONE)
                  .fetch(blocks, source);
              source.sendDone(new byte[0]);
            });
      }
    } catch (FailureException | MessageFormatException e) {
      throw failure(e);
    }
  }

  /** Uploads the segments that the import of one disk still lacks. */
  public UploadComplete upload(UploadJson offer, byte[] content)
      throws IOException, InterruptedException {
    return new UploadComplete(List.of(upload(offer.disks().get(0), new ByteArrayFile(content))));
  }

  /** Uploads the segments that one of an import's disks still lacks. */
  public UploadedDisk upload(UploadDiskJson target, FileDisk.SparseFile content)
      throws IOException, InterruptedException {
    BitSet stored = new BitSet();
    target.sealedSegments().forEach(file -> stored.set(file.segment()));
    try (var disk = new FileDisk(content, target.geometry())) {
      SortedMap<Integer, BlockHashes> withData = new TreeMap<>();
      for (int segment = 0; segment < disk.geometry().segmentCount(); segment++) {
        BlockHashes hashes = disk.hashes(segment);
        if (!hashes.blocks().isEmpty()) {
          withData.put(segment, hashes);
        }
      }
      if (target.baseSnapshotId().isPresent() && stored.isEmpty()) {
        stored.or(link(target, withData.values()));
      }
      for (BlockHashes hashes : withData.values()) {
        var sender = new SegmentSender(disk, hashes, Optional.empty());
        if (!stored.get(hashes.blocks().segment())) {
          transfer(
              "/v1/uploads/%s/%d".formatted(target.snapshotId(), hashes.blocks().segment()),
              target.ticket(),
              channel -> sender.serve(channel, TRANSFER, bytes -> {}));
        }
      }
      return new UploadedDisk(target.snapshotId(), List.copyOf(withData.keySet()));
    } catch (FailureException e) {
      throw failure(e);
    }
  }

  /** Sends the segment list, and returns the segments that the agent has linked. */
  private BitSet link(UploadDiskJson target, Collection<BlockHashes> segments)
      throws InterruptedException {
    var list =
        new DiskHashes(target.geometry(), segments.stream().map(DiskHashes.Segment::of).toList());
    BitSet linked = new BitSet();
    try {
      transfer(
          "/v1/links/%s/0".formatted(target.snapshotId()),
          target.ticket(),
          channel -> linked.or(new SegmentOffer(channel).send(list)));
    } catch (IOException | FailureException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      // Like the command line, go on: the upload of an equal segment links it, too.
    }
    return linked;
  }

  private void transfer(String path, String ticket, Transfer work)
      throws IOException, InterruptedException, FailureException {
    byte[] key = new byte[TransferCipher.KEY_LENGTH];
    process.random().nextBytes(key);
    var start =
        new SegmentTransferHandshake.Start(
            Base64.getEncoder().encodeToString(key), Optional.of(TRANSFER));
    var ready =
        send("POST", path, ticket, ApiJson.encode(start), SegmentTransferHandshake.Ready.class);
    try (MemoryConnection wire = connect(ready.endpoint(), STALL_LIMIT);
        var channel =
            new SealedChannel(process, wire, TransferCipher.ofClient(key), StopSignal.NONE)) {
      wire.request(
          "POST",
          path,
          Map.of("Authorization", SegmentTransferHandshake.SCHEME + ready.transferId()),
          Optional.empty());
      work.on(channel);
    }
  }

  private <A> A send(String method, String path, String ticket, byte[] body, Class<A> type)
      throws IOException, InterruptedException {
    BufferedResponse response;
    try (MemoryConnection connection = connect(control, CALL_TIMEOUT)) {
      response =
          connection.call(
              method,
              path,
              Map.of("Authorization", SignedRequestFields.TICKET_SCHEME + ticket),
              body,
              StopSignal.NONE);
    } catch (FailureException e) {
      throw failure(e);
    }
    if (response.status() == 200) {
      return ApiJson.decode(response.body(), type);
    }
    ErrorJson error;
    try {
      error = ApiJson.decode(response.body(), ErrorJson.class);
    } catch (IOException e) {
      throw new IOException(
          "the agent answered %d: %s".formatted(response.status(), response.text().strip()), e);
    }
    throw RestFailure.ofAgent(response.status(), error);
  }

  private MemoryConnection connect(Endpoint port, Duration timeout) throws FailureException {
    return network.connect(process, port, timeout, Optional.empty(), StopSignal.NONE);
  }

  private static IOException failure(Exception cause) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return new IOException(cause.getMessage(), cause);
  }
}
