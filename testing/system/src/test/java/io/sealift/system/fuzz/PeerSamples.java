package io.sealift.system.fuzz;

import java.util.List;
import java.util.stream.Stream;

/**
 * Gives the recordings of releases the fuzzer's valid messages of hosts and agents, and their
 * decoders.
 */
public final class PeerSamples {
  /** The targets whose seeds do not depend on random keys, so that another process accepts them. */
  public static final List<String> FAMILIES =
      """
      host-report image-choice new-disk-key disk-key disk-passphrase greeting site-images
      image-at-host agent-error join-request catalog-entry transfer-start transfer-ready block-path
      byte-range survey-question survey-reply manifest segment-table patch-table disk-hashes
      block-hashes sender receiver read-request read-answer
      """
          .lines()
          .flatMap(line -> Stream.of(line.split(" ")))
          .toList();

  private PeerSamples() {}

  public static List<byte[]> of(String family) throws Exception {
    return FuzzTarget.matching(family).get(0).seeds().call();
  }

  public static boolean isAccepted(String family, byte[] message) {
    return FuzzTarget.matching(family).get(0).accepts(message);
  }
}
