package io.sealift.agent.envelope;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sealift.blocks.disk.BlockCompression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decodes segment files and manifests as {@code docs/dev/formats.md} describes them, with nothing
 * but the JDK's cryptography, zstd and a JSON parser. It uses no class of the product except to
 * call zstd: it shows that the page is complete and the product true to it.
 */
final class IndependentDecoder {
  private final byte[] dataKey;
  private final String sealId;
  private final long size;
  private final int blockSize;
  private final long segmentSize;

  IndependentDecoder(byte[] dataKey, String sealId, long size, int blockSize, long segmentSize) {
    this.dataKey = dataKey;
    this.sealId = sealId;
    this.size = size;
    this.blockSize = blockSize;
    this.segmentSize = segmentSize;
  }

  /** The plain bytes of every sealed block of a file that its own snapshot has written whole. */
  SortedMap<Integer, byte[]> decodeSegment(int segment, byte[] file)
      throws GeneralSecurityException {
    return decodeSegment(segment, file, new byte[0], new byte[32]);
  }

  /** The same for a segment of a manifest, with its snapshot's files by their names. */
  SortedMap<Integer, byte[]> decodeSegment(JsonNode receipt, Map<String, byte[]> files)
      throws GeneralSecurityException {
    int segment = receipt.get("segment").intValue();
    byte[] file = file(files, segment, receipt.get("attempt"));
    require(digest(file).equals(receipt.get("digest").textValue()), "digest");
    byte[] base = new byte[0];
    if (receipt.has("overlay")) {
      base = file(files, segment, receipt.at("/overlay/base"));
      require(file.length == receipt.at("/overlay/bytes").longValue(), "length of the overlay");
      require(base.length == receipt.at("/overlay/baseBytes").longValue(), "length of the base");
    }
    byte[] mask =
        receipt.has("keyMask")
            ? Base64.getDecoder().decode(receipt.get("keyMask").textValue())
            : new byte[32];
    return decodeSegment(segment, file, base, mask);
  }

  private SortedMap<Integer, byte[]> decodeSegment(
      int segment, byte[] file, byte[] base, byte[] mask) throws GeneralSecurityException {
    requireHeader(segment, file);
    boolean isFormat2 = file[4] == 2;
    int n = ByteBuffer.wrap(file).getInt(16);
    byte[] fileKey = fileKey(segment, file, mask);
    ByteBuffer table =
        ByteBuffer.wrap(
            gcmOpen(
                isFormat2 ? fileKey : hmac(fileKey, ascii("head")),
                nonce(1, 0),
                join(Arrays.copyOf(file, 128), isFormat2 ? geometry() : new byte[0]),
                Arrays.copyOfRange(file, 128, headLength(file))));
    require(!isOverlay(file) || table.getLong(92 * n + 40) == base.length, "base file");
    int at = headLength(file);
    long ownPlainBytes = 0;
    SortedMap<Integer, byte[]> blocks = new TreeMap<>();
    for (int block = 0; block < n; block++) {
      int length = table.getInt(52 * block);
      if (length == 0) {
        continue;
      }
      long onDisk = segment * (segmentSize / blockSize) + block;
      int plainLength = (int) Math.min(blockSize, size - onDisk * blockSize);
      byte[] tag = slice(table.array(), 52 * block + 4, 16);
      int offsetInBase = isOverlay(file) ? (int) table.getLong(52 * n + 40 * block) : 0;
      byte[] frame;
      if (offsetInBase == 0) {
        byte[] key = isFormat2 ? fileKey : hmac(fileKey, ascii("frame " + block));
        byte[] place = ByteBuffer.allocate(12).putLong(onDisk).putInt(length).array();
        byte[] data =
            isFormat2 ? join(join(Arrays.copyOf(file, 64), place), geometry()) : new byte[0];
        frame = gcmOpen(key, nonce(0, onDisk), data, join(slice(file, at, length), tag));
        at += length;
        ownPlainBytes += plainLength;
      } else {
        byte[] key = slice(table.array(), 52 * n + 40 * block + 8, 32);
        byte[] sealed = join(slice(base, offsetInBase, length), tag);
        frame = gcmOpen(key, nonce(0, onDisk), new byte[0], sealed);
      }
      blocks.put(block, plain(frame, plainLength, slice(table.array(), 52 * block + 20, 32)));
    }
    long padded = Math.ceilDiv(at - headLength(file), blockSize) * (long) blockSize;
    require(headLength(file) + Math.min(padded, ownPlainBytes) == file.length, "length");
    return blocks;
  }

  private static byte[] file(Map<String, byte[]> files, int segment, JsonNode attempt) {
    return Objects.requireNonNull(files.get("%08d-%s.seg".formatted(segment, attempt.textValue())));
  }

  private void requireHeader(int segment, byte[] file) {
    ByteBuffer view = ByteBuffer.wrap(file);
    require(new String(file, 0, 4, StandardCharsets.US_ASCII).equals("SLSG"), "magic");
    require((file[4] == 2 || file[4] == 3) && file[5] == 1, "version, suite");
    require(view.getShort(6) == 0 || (file[4] == 3 && isOverlay(file)), "flags");
    require(
        view.getInt(8) == blockSize && view.getInt(12) == segment && view.getInt(20) == 0,
        "header");
    require(
        Arrays.equals(slice(file, 24, 40), file[4] == 2 ? paddedSealId() : new byte[40]),
        "seal id");
  }

  /** The file's key, after its commitment was checked. */
  private byte[] fileKey(int segment, byte[] file, byte[] mask) throws GeneralSecurityException {
    byte[] key = derive(file[4] == 2 ? "sealift/1/segment" : "sealift/3/segment", segment, file);
    byte[] fileKey = xor(key, mask);
    byte[] commitment =
        file[4] == 2
            ? derive("sealift/1/commitment", segment, file)
            : hmac(fileKey, ascii("commitment"));
    require(Arrays.equals(commitment, slice(file, 96, 32)), "commitment");
    return fileKey;
  }

  /** What the data key gives for this label and for the file's salt. */
  byte[] derive(String label, int segment, byte[] file) throws GeneralSecurityException {
    byte[] info = join(context(), ByteBuffer.allocate(4).putInt(segment).array());
    return hkdf(slice(file, 64, 32), join(ascii(label), info));
  }

  private static byte[] plain(byte[] frame, int plainLength, byte[] hash)
      throws GeneralSecurityException {
    byte[] plain = Arrays.copyOf(frame, plainLength);
    require(
        frame.length == plainLength
            || BlockCompression.decompress(frame, frame.length, plain, plainLength),
        "zstd");
    require(Arrays.equals(MessageDigest.getInstance("SHA-256").digest(plain), hash), "hash");
    return plain;
  }

  private static boolean isOverlay(byte[] file) {
    return ByteBuffer.wrap(file).getShort(6) == 1;
  }

  static int headLength(byte[] file) {
    int n = ByteBuffer.wrap(file).getInt(16);
    return 144 + (isOverlay(file) ? 92 * n + 48 : 52 * n);
  }

  /** The digest that receipts and manifests name a segment by. */
  static String digest(byte[] file) throws GeneralSecurityException {
    byte[] covered = Arrays.copyOf(file, headLength(file));
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(covered));
  }

  /** The body of a manifest, after its HMAC was checked. */
  JsonNode decodeManifest(byte[] file) throws GeneralSecurityException, IOException {
    String text = new String(file, StandardCharsets.UTF_8);
    String start = "{\"manifest\":";
    int middle = text.lastIndexOf(",\"hmac\":\"");
    require(text.startsWith(start) && text.endsWith("\"}\n"), "frame");
    byte[] body = text.substring(start.length(), middle).getBytes(StandardCharsets.UTF_8);
    byte[] key = hkdf(new byte[32], join(ascii("sealift/1/manifest"), context()));
    String expected = HexFormat.of().formatHex(hmac(key, body));
    require(text.substring(middle + 9, text.length() - 3).equals(expected), "hmac");
    return new ObjectMapper().readTree(body);
  }

  private byte[] geometry() {
    long blockCount = Math.ceilDiv(size, blockSize);
    return ByteBuffer.allocate(24).putLong(size).putLong(blockCount).putLong(segmentSize).array();
  }

  private byte[] context() {
    return ByteBuffer.allocate(68).put(paddedSealId()).putInt(blockSize).put(geometry()).array();
  }

  private byte[] paddedSealId() {
    return Arrays.copyOf(ascii(sealId), 40);
  }

  private byte[] hkdf(byte[] salt, byte[] info) throws GeneralSecurityException {
    return hmac(hmac(salt, dataKey), join(info, new byte[] {1}));
  }

  static byte[] hmac(byte[] key, byte[] message) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(message);
  }

  static byte[] nonce(int kind, long number) {
    return ByteBuffer.allocate(12).putInt(kind).putLong(number).array();
  }

  static byte[] gcmOpen(byte[] key, byte[] nonce, byte[] data, byte[] sealed)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.DECRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
    cipher.updateAAD(data);
    return cipher.doFinal(sealed);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  static byte[] slice(byte[] bytes, int offset, int length) {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }

  static byte[] xor(byte[] one, byte[] other) {
    byte[] result = one.clone();
    for (int i = 0; i < result.length; i++) {
      result[i] ^= other[i];
    }
    return result;
  }

  private static byte[] join(byte[] first, byte[] second) {
    byte[] joined = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, joined, first.length, second.length);
    return joined;
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new IllegalStateException("does not decode: " + what);
    }
  }

  /** An encrypted field in the body of a manifest. */
  byte[] decodeField(JsonNode body, String field) throws GeneralSecurityException {
    byte[] sealed = Base64.getDecoder().decode(body.get(field).textValue());
    byte[] info = ascii("sealift/1/message" + field + "/" + body.get("snapshotId").textValue());
    byte[] key = hkdf(Arrays.copyOf(sealed, 32), info);
    return gcmOpen(key, new byte[12], info, Arrays.copyOfRange(sealed, 32, sealed.length));
  }
}
