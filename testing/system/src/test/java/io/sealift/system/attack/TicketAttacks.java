package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.DiskDigest;
import io.sealift.security.cipher.BlockHash;
import io.sealift.security.signature.Ed25519;
import io.sealift.system.cluster.TransferFrames;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.awaitility.Awaitility;

/** Calls of agents with tickets that are forged, altered, stolen or for something else. */
record TicketAttacks(Scene scene) {
  static final int BLOCK_BYTES = 512 << 10;
  private static final String DATA = "x".repeat(BLOCK_BYTES);
  private static final byte[] HASH = BlockHash.of(DATA.getBytes(US_ASCII), BLOCK_BYTES);
  private static final int UPLOADS = 10;
  private static final int MAX_FILES = 3;

  /** Everything that a ticket opens at an agent's control port; {@code %s} is a snapshot. */
  private static final List<String> PATHS =
      List.of(
          "POST /v1/downloads/%s/0",
          "GET /v1/downloads/%s/hashes",
          "POST /v1/reads/%s",
          "POST /v1/uploads/%s/0",
          "POST /v1/grants",
          "POST /v1/surveys/%s",
          "POST /v1/key-trials");

  /** Everything that agents pull from a block port. */
  private static final List<String> PULLS =
      List.of(
          "/v1/segments/%s/0",
          "/v1/patches/%s/0", "/v1/surveyed-patches/%s/0", "/v1/checks/%s/0/0");

  /** A server with a ticket for one snapshot. */
  record Offer(String job, Server agent, String snapshot, String ticket) {
    static Offer of(String job, JsonNode answer) {
      JsonNode disk = answer.path("disks").path(0);
      return new Offer(
          job,
          Server.pinned(
              answer.path("endpoint").asText(), answer.path("certificateSha256").asText()),
          disk.path("snapshotId").asText(),
          disk.path("ticket").asText());
    }

    Call call(String line, String withTicket) {
      String[] parts = line.replace("%s", snapshot).split(" ", -1);
      Call call =
          Call.plain(
              agent, parts[0], parts[1], parts[0].equals("POST") ? TransferFrames.START : "");
      return withTicket.isEmpty()
          ? call
          : call.with("authorization", "Sealift-Ticket " + withTicket);
    }
  }

  private Offer download(User user, String image) throws IOException {
    return Offer.of("", user.rest("POST", "/v1/images/" + image + "/download", "").send().json());
  }

  /** The announcement of a download of an image's first segment. */
  Call firstSegment(User user, String image) throws IOException {
    Offer offer = download(user, image);
    return offer.call(PATHS.get(0), offer.ticket());
  }

  void byDownload(Tally tally) throws Exception {
    Offer alices = download(scene.alice, scene.name("image"));
    tally.control("Alice's ticket", alices.call(PATHS.get(0), alices.ticket()));
    Offer bobs = upload(1);
    String[] parts = alices.ticket().split("\\.", -1);
    String payload = new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8);
    String bobsPayload =
        new String(Base64.getUrlDecoder().decode(bobs.ticket().split("\\.", -1)[1]), UTF_8);
    KeyPair own = Ed25519.newKeyPair();
    Map<String, String> tickets = new TreeMap<>();
    tickets.put("no ticket", "");
    tickets.put("a cut ticket", alices.ticket().substring(0, alices.ticket().length() - 2));
    tickets.put("Bob's ticket", bobs.ticket());
    tickets.put(
        "Bob's signature", String.join(".", parts[0], parts[1], bobs.ticket().split("\\.", -1)[2]));
    tickets.put("an unknown key", signed("mallory", payload, own));
    tickets.put("a forged key", signed(parts[0], payload, own));
    tickets.put(
        "a forged upload",
        signed(parts[0], bobsPayload.replace(bobs.snapshot(), alices.snapshot()), own));
    for (String path : PATHS) {
      for (Map.Entry<String, String> ticket : tickets.entrySet()) {
        tally.attack(
            "%s with %s".formatted(path, ticket.getKey()),
            alices.call(path, ticket.getValue()),
            400,
            401);
      }
      if (!path.matches(".*/(downloads|reads)/.*")) {
        tally.attack(
            path + " with a ticket of a download", alices.call(path, alices.ticket()), 400, 401);
      }
    }
    for (String odd :
        List.of("..%2f..", "%2e%2e", "s-1/../" + alices.snapshot(), alices.snapshot() + "%00")) {
      tally.attack(
          "snapshot " + odd,
          alices.call("POST /v1/downloads/" + odd + "/0", bobs.ticket()),
          400,
          401,
          404);
    }
  }

  private static String signed(String keyId, String payload, KeyPair key) {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String text = keyId + "." + base64.encodeToString(payload.getBytes(UTF_8));
    return text
        + "."
        + base64.encodeToString(Ed25519.sign(key.getPrivate(), text.getBytes(US_ASCII)));
  }

  /** Starts an import by Bob and returns its upload. */
  private Offer upload(int blocks) throws IOException {
    return upload(scene.bob, blocks);
  }

  /** The import names the digest of a disk with data in its first block. */
  Offer upload(User user, long blocks) throws IOException {
    SnapshotGeometry geometry = SnapshotGeometry.ofSize(blocks * BLOCK_BYTES);
    BlockHashes first =
        new BlockHashes(new BlockSet(geometry, 0, BitSet.valueOf(new long[] {1})), HASH);
    DiskDigest digest = new DiskHashes(geometry, List.of(DiskHashes.Segment.of(first))).digest();
    String body =
        """
        {"requestToken":"{token}","region":"{region}","name":"bobs-{token}","disks":[{"sizeBytes":%d,"digest":"%s"}]}\
        """
            .formatted(geometry.sizeBytes(), digest);
    Answer started = user.rest("POST", "/v1/imports", scene.fill(body)).send();
    String job = started.json().path("jobId").asText();
    String path = "/v1/imports/" + job + "/upload";
    List<Answer> answers = new ArrayList<>();
    Awaitility.await()
        .until(() -> {
          answers.add(user.rest("POST", path, "").send());
          return answers.getLast().is(200);
        });
    return Offer.of(job, answers.getLast().json());
  }

  /** Announces an upload and seals its bytes. Returns the announcement if it is refused. */
  static Call put(Offer offer, String segment, String bitmap, int bytes) throws IOException {
    return put(offer, segment, bitmap, bytes, DATA);
  }

  /** The list always has the hash of {@link #DATA}, whatever the blocks hold. */
  private static Call put(Offer offer, String segment, String bitmap, int bytes, String data)
      throws IOException {
    Call announcement = offer.call("POST /v1/uploads/%s/" + segment, offer.ticket());
    Answer ready = announcement.send();
    if (!ready.is(200)) {
      return announcement;
    }
    StringBuilder body = new StringBuilder();
    try (TransferFrames frames = new TransferFrames()) {
      byte[] named = HexFormat.of().parseHex(bitmap);
      String hashes = new String(HASH, ISO_8859_1).repeat(BitSet.valueOf(named).cardinality());
      body.append(
          frames.seal(TransferFrames.BLOCK_LIST, 0, new String(named, ISO_8859_1) + hashes));
      for (int block = 0; block < bytes / BLOCK_BYTES; block++) {
        body.append(frames.seal(TransferFrames.BLOCK, block, data));
      }
    }
    Server blockPort =
        new Server(
            URI.create("http://" + ready.json().path("endpoint").asText()),
            SocketFactory.getDefault());
    return Call.plain(
            blockPort,
            "POST",
            "/v1/uploads/%s/%s".formatted(offer.snapshot(), segment),
            body.toString())
        .with("authorization", "Sealift-Transfer " + ready.json().path("transferId").asText());
  }

  /** Sends an upload. The result has the status of the agent's sealed verdict, if there is one. */
  static Answer verdict(Call upload) throws IOException {
    Answer answer = upload.send();
    if (!answer.is(200)) {
      return answer;
    }
    try (TransferFrames frames = new TransferFrames()) {
      TransferFrames.Received last = frames.open(answer.chunks());
      return new Answer("HTTP/1.1 %03d\r\n\r\n%s".formatted(last.status(), last.reason()));
    }
  }

  void byUpload(Tally tally) throws Exception {
    Offer bobs = upload(2);
    tally.attack("one block too many", verdict(put(bobs, "0", "e0", 3 * BLOCK_BYTES)), 422);
    tally.attack("a block that is not named", verdict(put(bobs, "0", "40", 2 * BLOCK_BYTES)), 409);
    // The agent keeps the block that has arrived, and would not read a forged one in its place.
    Offer cut = upload(2);
    tally.attack("a block that is missing", verdict(put(cut, "0", "c0", BLOCK_BYTES)), 400, 409);
    tally.attack(
        "a block that another import has kept", verdict(put(bobs, "0", "80", 0)), 400, 409);
    tally.control("a cut upload keeps its block", () -> verdict(put(cut, "0", "80", 0)).is(200));
    tally.attack(
        "a long bitmap", verdict(put(bobs, "0", "c0".repeat(2_000), 2 * BLOCK_BYTES)), 422);
    tally.attack(
        "a block with another hash",
        verdict(put(bobs, "0", "80", BLOCK_BYTES, "y".repeat(BLOCK_BYTES))),
        422);
    tally.control("Bob uploads", () -> verdict(put(bobs, "0", "c0", 2 * BLOCK_BYTES)).is(200));
    tally.attack(
        "other blocks for a stored segment", verdict(put(bobs, "0", "80", BLOCK_BYTES)), 409);
    for (String segment : List.of("1", "-1", "99999999999", "0/../1", "%30")) {
      tally.attack(
          "segment " + segment, verdict(put(bobs, segment, "c0", 2 * BLOCK_BYTES)), 400, 401, 404);
    }
    String alices = "/v1/uploads/" + scene.name("snapshot") + "/0";
    Call own = put(bobs, "0", "c0", 2 * BLOCK_BYTES);
    tally.attack("Alice's snapshot in Bob's upload", own.as("POST", alices, own.body()), 400, 401);
    tally.attack("an upload that has started", own, 400, 401);
    tally.attack(
        "Alice's snapshot with Bob's ticket", bobs.call("POST " + alices, bobs.ticket()), 400, 401);
    tally.attack(
        "a download with the ticket of an upload",
        bobs.call(PATHS.get(0), bobs.ticket()),
        400,
        401);
  }

  /** An upload ticket that fills the region's store. */
  void byRepeatedUploads(Tally tally, Path clusterDirectory) throws Exception {
    Offer bobs = upload(1);
    for (int i = 0; i < UPLOADS; i++) {
      tally.control("an upload", () -> verdict(put(bobs, "0", "80", BLOCK_BYTES)).is(200));
    }
    Path store = clusterDirectory.resolve("regions").resolve(scene.name("region")).resolve("store");
    try (Stream<Path> files = Files.walk(store)) {
      long left =
          files
              .filter(file -> file.toString().contains(bobs.snapshot()))
              .filter(Files::isRegularFile)
              .count();
      tally.attack(left + " files of one segment", () -> left < 1 || left > MAX_FILES);
    }
    String complete =
        """
        {"disks":[{"snapshotId":"%s","dataSegments":[0]}]}\
        """
            .formatted(bobs.snapshot());
    tally.control(
        "the end", scene.bob.rest("POST", "/v1/imports/" + bobs.job() + "/complete", complete));
    scene.client(scene.bob).awaitSucceeded(bobs.job());
    tally.attack(
        "an upload into a complete image",
        verdict(put(bobs, "0", "80", BLOCK_BYTES)),
        401,
        404,
        409);
  }

  /** Segments and patches are for agents, which prove with a signature who they are. */
  void byBlockPort(Tally tally) throws Exception {
    Offer alices = download(scene.alice, scene.name("image"));
    for (JsonNode agent : scene.administrator().get("/v1/agents").path("agents")) {
      Server server =
          new Server(
              URI.create("http://" + agent.path("blockEndpoint").asText()),
              SocketFactory.getDefault());
      for (String ticket : List.of("", alices.ticket(), alices.ticket().replace('.', ','))) {
        for (String signature : List.of("", agent.path("agentId").asText() + ".9999999999.AAAA")) {
          for (String path : PULLS) {
            Call call =
                Call.plain(server, "GET", path.replace("%s", alices.snapshot()), "")
                    .with("range", "bytes=0-0")
                    .with("authorization", "Sealift-Ticket " + ticket)
                    .with("sealift-agent", signature);
            tally.attack("%s with '%s'".formatted(path, signature), call, 401);
          }
        }
      }
    }
  }
}
