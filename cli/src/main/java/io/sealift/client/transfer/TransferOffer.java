package io.sealift.client.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.disk.Blocks;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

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

  /** Reads an offer from the coordinator's response. */
  public static TransferOffer read(JsonNode answer) throws IOException {
    try {
      List<OfferedDisk> disks = new ArrayList<>();
      for (JsonNode disk : answer.path("disks")) {
        JsonNode geometry = disk.path("geometry");
        SortedSet<Integer> dataSegments = new TreeSet<>();
        for (JsonNode data : disk.path("dataSegments")) {
          dataSegments.add(data.asInt());
        }
        Map<Integer, String> uploads = new HashMap<>();
        for (JsonNode upload : disk.path("sealedSegments")) {
          uploads.put(upload.path("segment").asInt(), upload.path("attempt").asText());
        }
        disks.add(
            new OfferedDisk(
                new SnapshotId(disk.path("snapshotId").asText()),
                new SnapshotGeometry(
                    geometry.path("sizeBytes").asLong(),
                    geometry.path("blockSizeBytes").asInt(),
                    geometry.path("segmentSizeBytes").asLong()),
                disk.path("ticket").asText(),
                dataSegments,
                disk.path("dataBytes").asLong(),
                uploads));
      }
      return new TransferOffer(
          Endpoint.parse(answer.path("endpoint").asText()),
          answer.path("certificateSha256").asText(),
          disks);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException("cannot read the coordinator's offer: " + e.getMessage(), e);
    }
  }

  /** Reads the mode of transfer from a coordinator's response. */
  public static Transfer transferIn(JsonNode answer) {
    return Transfer.valueOf(answer.path("transfer").asText("auto").toUpperCase(Locale.ROOT));
  }
}
