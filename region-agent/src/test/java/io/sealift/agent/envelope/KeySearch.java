package io.sealift.agent.envelope;

import static io.sealift.agent.envelope.IndependentDecoder.ascii;
import static io.sealift.agent.envelope.IndependentDecoder.hmac;
import static io.sealift.agent.envelope.IndependentDecoder.nonce;
import static io.sealift.agent.envelope.IndependentDecoder.slice;
import static io.sealift.agent.envelope.IndependentDecoder.xor;

import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.SegmentReceipt;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * Collects every key that some data keys and a store's files give, and tries each one on a disk's
 * blocks. It keeps to no manifest: it combines each data key with each context, salt and mask, and
 * takes any 32 bytes of an opened table for a key. It needs neither a frame's tag nor its offset,
 * because GCM decrypts without them.
 */
public final class KeySearch {
  private static final int AES_BLOCK = 16;

  private final Set<ByteBuffer> keys = new HashSet<>();

  /** Each run of 8 bytes in the files, sorted. */
  private final long[] ciphertexts;

  /**
   * Collects the keys.
   *
   * @param manifests give contexts and masks, which are no secrets
   */
  public KeySearch(List<DataKey> dataKeys, Collection<Manifest> manifests, Collection<byte[]> files)
      throws GeneralSecurityException {
    ciphertexts =
        files.stream()
            .map(ByteBuffer::wrap)
            .flatMapToLong(file ->
                IntStream.rangeClosed(0, file.capacity() - Long.BYTES).mapToLong(file::getLong))
            .sorted()
            .toArray();
    List<byte[]> segmentFiles =
        files.stream().filter(file -> Arrays.equals(slice(file, 0, 4), ascii("SLSG"))).toList();
    for (DataKey dataKey : dataKeys) {
      byte[] bytes = dataKey.withBytes(byte[]::clone);
      keys.add(ByteBuffer.wrap(bytes));
      for (byte[] file : segmentFiles) {
        for (byte[] fileKey : fileKeys(bytes, manifests, file)) {
          addFileKey(fileKey, file);
        }
      }
    }
  }

  private static List<byte[]> fileKeys(byte[] dataKey, Collection<Manifest> manifests, byte[] file)
      throws GeneralSecurityException {
    int segment = ByteBuffer.wrap(file).getInt(12);
    List<byte[]> candidates = new ArrayList<>();
    for (Manifest manifest : manifests) {
      SnapshotGeometry geometry = manifest.geometry();
      candidates.add(
          new IndependentDecoder(
                  dataKey,
                  manifest.sealId().value(),
                  geometry.sizeBytes(),
                  geometry.blockSizeBytes(),
                  geometry.segmentSizeBytes())
              .derive("sealift/3/segment", segment, file));
    }
    for (Manifest manifest : manifests) {
      manifest
          .segment(segment)
          .flatMap(SegmentReceipt::keyMask)
          .map(mask -> Base64.getDecoder().decode(mask.base64()))
          .ifPresent(
              mask -> candidates.addAll(candidates.stream().map(key -> xor(key, mask)).toList()));
    }
    return candidates;
  }

  private void addFileKey(byte[] fileKey, byte[] file) throws GeneralSecurityException {
    byte[] headKey = hmac(fileKey, ascii("head"));
    keys.add(ByteBuffer.wrap(fileKey));
    keys.add(ByteBuffer.wrap(headKey));
    for (int block = 0; block < ByteBuffer.wrap(file).getInt(16); block++) {
      keys.add(ByteBuffer.wrap(hmac(fileKey, ascii("frame " + block))));
    }
    byte[] table = table(headKey, file);
    for (int at = 0; at + DataKey.LENGTH <= table.length; at++) {
      keys.add(ByteBuffer.wrap(slice(table, at, DataKey.LENGTH)));
    }
  }

  /** Returns no bytes if the key is wrong. */
  private static byte[] table(byte[] headKey, byte[] file) throws GeneralSecurityException {
    byte[] sealed = Arrays.copyOfRange(file, 128, IndependentDecoder.headLength(file));
    try {
      return IndependentDecoder.gcmOpen(headKey, nonce(1, 0), slice(file, 0, 128), sealed);
    } catch (AEADBadTagException e) {
      return new byte[0];
    }
  }

  /** Returns the blocks that some key decrypts. They must be random, so that none is compressed. */
  public BitSet readableBlocks(byte[] disk, int blockSize) throws GeneralSecurityException {
    int count = disk.length / blockSize;
    // GCM encrypts the start of a message with the counter 2.
    ByteBuffer counters = ByteBuffer.allocate(count * AES_BLOCK);
    IntStream.range(0, count).forEach(block -> counters.put(nonce(0, block)).putInt(2));
    Cipher aes = Cipher.getInstance("AES/ECB/NoPadding");
    BitSet readable = new BitSet();
    byte[] bytes = new byte[DataKey.LENGTH];
    for (ByteBuffer key : keys) {
      key.get(0, bytes);
      aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(bytes, "AES"));
      ByteBuffer streams = ByteBuffer.wrap(aes.doFinal(counters.array()));
      for (int block = 0; block < count; block++) {
        long plain = ByteBuffer.wrap(disk).getLong(block * blockSize);
        if (Arrays.binarySearch(ciphertexts, plain ^ streams.getLong(block * AES_BLOCK)) >= 0) {
          readable.set(block);
        }
      }
    }
    return readable;
  }
}
