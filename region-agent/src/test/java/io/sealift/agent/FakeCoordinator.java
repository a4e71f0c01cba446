package io.sealift.agent;

import io.sealift.agent.UserCalls.Answer;
import io.sealift.agent.UserCalls.Message;
import io.sealift.agent.pull.PretendedLinks;
import io.sealift.agent.transfer.FaultProxy;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.model.digest.Hashes;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.FileSharing;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.ReportMessage.TargetPrepared;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SegmentToCommit;
import io.sealift.protocol.message.SerializedCatalogEntry;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotToCommit;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Plays the coordinator for real regions: its ticket key, and the tasks of each transfer. */
public final class FakeCoordinator implements AutoCloseable {
  static final SerializedCatalogEntry CATALOG =
      new SerializedCatalogEntry("{\"name\":\"payroll\"}");
  public static final AccountId ACCOUNT = new AccountId("acme");
  public final TestRegion north;
  public TestRegion south;
  private final Map<RegionId, TestRegion> regions = new HashMap<>();

  /** What the tickets of users rest on. */
  static final Set<AccessRight> RIGHTS = Set.of(AccessRight.accessKey("ak-1"));

  public final TicketSigner signer = new TicketSigner("k1", SystemRuntime.INSTANCE.monotonic());

  /** Whether the next imports may be stored compressed. */
  public boolean compressed = true;

  /** The older version that copies may use. */
  public Optional<SnapshotId> base = Optional.empty();

  /** The source's copy of the older version. */
  Optional<SnapshotId> baseAtSource = Optional.empty();

  /** Whether the targets of the next tasks are hubs. */
  boolean isPassedOn;

  /** Whether the next imports and copies may use the files of the older version. */
  public Optional<FileSharing> sharing = Optional.empty();

  /** The key of the next imports. */
  KeyReference importKey = KeyReference.DEFAULT;

  public TransferMode transfer = TransferMode.PLAIN;

  /** The job of the next tasks. */
  public CopyJobId job = new CopyJobId("j-1");

  /** What a coordinator knows of each snapshot that was prepared. */
  final Map<SnapshotId, SnapshotPlan> plans = new HashMap<>();

  private int tasks;

  /** Each transfer has another key. */
  private int keys;

  public FakeCoordinator(Path root) throws Exception {
    this(new TestRegion("north", root), new TestRegion("south", root));
  }

  FakeCoordinator(TestRegion north, TestRegion south) {
    this.north = north;
    this.south = south;
    join(north);
    join(south);
  }

  private void join(TestRegion region) {
    regions.put(region.region, region);
    region.services.tickets().trust(signer.announcement(), Duration.ZERO);
    for (TestRegion other : regions.values()) {
      region.meet(other.registration());
      other.meet(region.registration());
    }
  }

  /** Starts the agent of one more region. */
  TestRegion add(String name) throws Exception {
    TestRegion region = new TestRegion(name, north.directory.resolveSibling(""));
    join(region);
    return region;
  }

  /** Replaces the south's agent by a new one on the same directories. */
  void restartSouth() throws Exception {
    south.close();
    south = add(south.region.value());
  }

  public TaskHeader head(TestRegion region) {
    tasks++;
    return new TaskHeader(new TaskId("t-" + tasks), 1, job, region.region);
  }

  /** Tickets that are equal are signed once, so their time is a full minute. */
  private static Instant soon() {
    return Instant.now().plusSeconds(300).truncatedTo(ChronoUnit.MINUTES);
  }

  public String pullTicket(SourceSnapshot source, TestRegion target) {
    return pullTicket(source, target, Optional.empty());
  }

  String pullTicket(
      SourceSnapshot source, TestRegion target, Optional<TransferTicket.PatchBase> older) {
    return signer.sign(
        new TransferTicket.Pull(
            new CopyJobId("j-1"),
            source.region(),
            target.region,
            source.snapshotId(),
            0,
            1 << 20,
            older,
            soon(),
            false));
  }

  public String grantTicket(SourceSnapshot source, TestRegion target) {
    return signer.sign(
        new TransferTicket.Grant(
            new CopyJobId("j-1"), source.region(), target.region, source.snapshotId(), soon()));
  }

  /** Imports the bytes as a snapshot, through prepare, upload and commit. */
  public SourceSnapshot imported(
      TestRegion region, String snapshotId, SnapshotGeometry geometry, byte[] disk)
      throws Exception {
    TestDisk bytes = new TestDisk(geometry, disk);
    SnapshotPlan plan =
        new SnapshotPlan(
            new SnapshotId(snapshotId),
            geometry,
            bytes.hashes().digest(),
            compressed,
            Optional.empty());
    PreparedSnapshot prepared = prepare(region, importKey, plan, List.of());
    List<SegmentReceipt> receipts = new ArrayList<>();
    String ticket = uploadTicket(region, geometry, prepared);
    for (int segment = 0; segment < geometry.segmentCount(); segment++) {
      BitSet blocks = bytes.hashes(segment).blocks().toBitSet();
      if (!blocks.isEmpty()) {
        Answer answer = upload(region, ticket, plan, segment, blocks, disk);
        if (answer.statusCode() != 200) {
          throw new AssertionError(answer.statusCode() + " " + answer.text());
        }
        receipts.add(expect(region.reporter.last(), SegmentSealed.class).receipt());
      }
    }
    commit(region, plan, prepared, receipts);
    return new SourceSnapshot(region.region, plan.snapshotId(), prepared.sealId());
  }

  public String uploadTicket(
      TestRegion region, SnapshotGeometry geometry, PreparedSnapshot prepared) {
    return signer.sign(
        new TransferTicket.Upload(
            ACCOUNT,
            head(region),
            geometry,
            compressed,
            prepared,
            base,
            sharing,
            Optional.empty(),
            RIGHTS,
            soon()));
  }

  Answer upload(
      TestRegion region, String ticket, SnapshotPlan plan, int segment, BitSet blocks, byte[] disk)
      throws Exception {
    TestDisk bytes = new TestDisk(plan.geometry(), disk);
    List<Message> messages = new ArrayList<>();
    messages.add(Message.list(bytes.hashes(segment, blocks)));
    blocks.stream().forEach(n -> messages.add(Message.block(n, bytes.block(segment, n))));
    byte[] key = UserCalls.key(keys++);
    return new UserCalls(region)
        .transfer(
            "/v1/uploads/%s/%d".formatted(plan.snapshotId(), segment),
            ticket,
            key,
            UserCalls.seal(key, messages));
  }

  /** Downloads the whole snapshot. */
  public byte[] exported(TestRegion region, SnapshotId snapshot, SnapshotGeometry geometry)
      throws Exception {
    byte[] disk = new byte[Math.toIntExact(geometry.sizeBytes())];
    for (int segment = 0; segment < geometry.segmentCount(); segment++) {
      Answer answer = download(region, snapshot, segment);
      if (answer.statusCode() != 200 && answer.statusCode() != 404) {
        throw new AssertionError("download answered " + answer.statusCode());
      }
      for (Message block : answer.messages().stream().skip(1).toList()) {
        int start = Math.toIntExact(geometry.blockOffset(segment, block.block()));
        System.arraycopy(block.bytes(), 0, disk, start, block.bytes().length);
      }
    }
    return disk;
  }

  public String downloadTicket(TestRegion region, SnapshotId snapshot) {
    return signer.sign(
        new TransferTicket.Download(
            ACCOUNT, region.region, snapshot, planOf(snapshot).digest(), RIGHTS, soon()));
  }

  /** Asks for the segment's list of blocks, and in a second transfer for these blocks. */
  public Answer download(TestRegion region, SnapshotId snapshot, int segment) throws Exception {
    Message done = Message.of(UserCalls.DONE, "");
    Answer list = download(region, snapshot, segment, List.of(done));
    if (list.statusCode() != 200) {
      return list;
    }
    BlockSet blocks =
        BlockHashes.decode(planOf(snapshot).geometry(), segment, list.messages().get(0).bytes())
            .blocks();
    Message all = Message.of(UserCalls.WANT_BLOCKS, blocks.bitmap());
    return download(region, snapshot, segment, List.of(all, done), blocks.numbers());
  }

  Answer download(
      TestRegion region, SnapshotId snapshot, int segment, List<Message> messages, int... blocks)
      throws Exception {
    byte[] key = UserCalls.key(keys++);
    return new UserCalls(region)
        .transfer(
            "/v1/downloads/%s/%d".formatted(snapshot, segment),
            downloadTicket(region, snapshot),
            key,
            UserCalls.seal(key, messages),
            blocks);
  }

  public static HttpRequest.Builder request(TestRegion region, String path, String ticket) {
    return HttpRequest.newBuilder(
            URI.create("https://" + region.registration().controlEndpoint() + path))
        .timeout(Duration.ofSeconds(30))
        .header("Authorization", "Sealift-Ticket " + ticket);
  }

  public static HttpResponse<byte[]> call(TestRegion region, HttpRequest request) throws Exception {
    return region.client.send(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  public PreparedSnapshot prepare(
      TestRegion region, KeyReference key, SnapshotPlan plan, List<String> grantTickets)
      throws Exception {
    return expect(region.run(prepareTask(region, key, plan, grantTickets)), TargetPrepared.class)
        .snapshots()
        .get(0);
  }

  TaskMessage.PrepareTarget prepareTask(
      TestRegion region, KeyReference key, SnapshotPlan plan, List<String> grantTickets) {
    plans.put(plan.snapshotId(), plan);
    return new TaskMessage.PrepareTarget(
        head(region), ACCOUNT, key, 1 << 20, List.of(plan), grantTickets);
  }

  public TaskMessage.CopySegment copyTask(
      TestRegion target, SnapshotPlan plan, PreparedSnapshot prepared, SegmentReceipt receipt)
      throws IOException {
    SourceSnapshot source = plan.source().orElseThrow();
    TestRegion holder = Objects.requireNonNull(regions.get(source.region()));
    byte[] manifest = Files.readAllBytes(manifest(holder, source.snapshotId()));
    return new TaskMessage.CopySegment(
        head(target),
        plan,
        prepared,
        receipt.segment(),
        Hashes.sha256Hex(manifest),
        pullTicket(source, target, base.map(id -> new TransferTicket.PatchBase(id, baseAtSource))),
        grantTicket(source, target),
        transfer,
        base,
        base.map(id -> new TaskMessage.Patch(baseAtSource.isPresent(), isPassedOn)),
        sharing);
  }

  void commit(
      TestRegion region,
      SnapshotPlan plan,
      PreparedSnapshot prepared,
      List<SegmentReceipt> receipts)
      throws Exception {
    expect(tryCommit(region, plan, prepared, receipts), ReportMessage.TargetCommitted.class);
  }

  ReportMessage tryCommit(
      TestRegion region,
      SnapshotPlan plan,
      PreparedSnapshot prepared,
      List<SegmentReceipt> receipts)
      throws Exception {
    List<SegmentToCommit> files = receipts.stream().map(SegmentToCommit::of).toList();
    return region.run(
        new TaskMessage.CommitTarget(
            head(region), List.of(new SnapshotToCommit(plan, prepared, files, CATALOG))));
  }

  /** Copies a committed snapshot as planned. */
  public SnapshotPlan copied(
      TestRegion target, KeyReference key, SnapshotPlan plan, List<SegmentReceipt> receipts)
      throws Exception {
    String ticket = grantTicket(plan.source().orElseThrow(), target);
    PreparedSnapshot prepared = prepare(target, key, plan, List.of(ticket));
    List<SegmentReceipt> copies = new ArrayList<>();
    for (SegmentReceipt receipt : receipts) {
      copies.add(
          expect(target.run(copyTask(target, plan, prepared, receipt)), SegmentSealed.class)
              .receipt());
    }
    commit(target, plan, prepared, copies);
    return plan;
  }

  static <T extends ReportMessage> T expect(ReportMessage result, Class<T> type) {
    if (result instanceof AttemptFailed failed && type != AttemptFailed.class) {
      throw new AssertionError(failed.code() + ": " + failed.reason());
    }
    return type.cast(result);
  }

  public SnapshotPlan planOf(SnapshotId snapshot) {
    return Objects.requireNonNull(plans.get(snapshot));
  }

  /** The plan of a copy, which inherits the digest and the compression. */
  public SnapshotPlan copyPlan(SnapshotId copy, SourceSnapshot source) {
    SnapshotPlan from = planOf(source.snapshotId());
    return new SnapshotPlan(
        copy, from.geometry(), from.digest(), from.compressed(), Optional.of(source));
  }

  /**
   * From now on the south reaches the north's block port only through the proxy, which harms a byte
   * of its answers.
   */
  FaultProxy throughProxy(FaultProxy.Fault fault, long position, int harms) throws Exception {
    AgentRegistered real = north.registration();
    // Each further connection would move the fault, and repeat bytes of its own.
    PretendedLinks.makeShort(south.services.links(), north.region);
    FaultProxy proxy = new FaultProxy(real.blockEndpoint(), fault, position, harms);
    south.meet(changed(real, real.agentId(), proxy.endpoint(), real.signingPublicKey()));
    return proxy;
  }

  /** Returns a registration in the same region. */
  static AgentRegistered changed(
      AgentRegistered real, AgentId id, Endpoint blocks, String signingKey) {
    return new AgentRegistered(
        id,
        real.region(),
        real.store(),
        ProgramRelease.CURRENT,
        blocks,
        real.controlEndpoint(),
        Optional.empty(),
        real.certificateSha256(),
        real.grantPublicKey(),
        signingKey,
        real.slots(),
        real.freeSlots(),
        false,
        real.storeFreeBytes(),
        real.storeTotalBytes(),
        real.sealEngine(),
        real.sealBytesPerSecond(),
        StoreStatus.directory("/store"),
        KeyProtection.DEFAULT,
        real.at(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public static Path manifest(TestRegion region, SnapshotId snapshot) {
    return region.directory.resolve("store/snapshots/%s/manifest.json".formatted(snapshot));
  }

  public static Path file(TestRegion region, SnapshotId snapshot, int segment, AttemptId attempt) {
    return region.directory.resolve(
        "store/snapshots/%s/%08d-%s.seg".formatted(snapshot, segment, attempt));
  }

  @Override
  public void close() {
    regions.values().forEach(TestRegion::close);
  }
}
