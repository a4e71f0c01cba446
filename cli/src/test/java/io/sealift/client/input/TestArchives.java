package io.sealift.client.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.model.digest.Hashes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.CompressorStreamFactory;

/** Small archives in memory. */
final class TestArchives {
  /**
   * A disk in two chunks, a blank disk, and a compressed one. The disks have another order than
   * their files.
   */
  static final String OVF =
      """
      <Envelope xmlns="urn:ovf" xmlns:ovf="urn:ovf" xmlns:vmw="urn:vmw">
        <References>
          <File ovf:id="f2" ovf:href="my%20data.raw.gz" ovf:compression="gzip"/>
          <File ovf:id="f1" ovf:href="system.raw" ovf:size="6" ovf:chunkSize="4"/>
        </References>
        <DiskSection>
          <Disk ovf:diskId="d1" ovf:fileRef="f1" ovf:capacity="1"
                ovf:capacityAllocationUnits="byte * 2^3"/>
          <Disk ovf:diskId="d2" ovf:capacity="${swap}"/>
          <Disk ovf:diskId="d3" ovf:fileRef="f2" ovf:capacity="4"/>
        </DiskSection>
        <VirtualSystem>
          <Property ovf:key="swap" ovf:value="2"/>
          <Item><HostResource>ovf:/disk/d1</HostResource><ResourceType>17</ResourceType></Item>
          <vmw:Config vmw:key="firmware" vmw:value="efi"/>
        </VirtualSystem>
      </Envelope>
      """;

  private TestArchives() {}

  /** The files of the machine of {@link #OVF}, without a manifest. */
  static Map<String, byte[]> machine() throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    files.put("vm.ovf", OVF.getBytes(UTF_8));
    files.put("my data.raw.gz", packed(Compression.GZIP, "data".getBytes(UTF_8)));
    files.put("system.raw.000000000", "syst".getBytes(UTF_8));
    files.put("system.raw.000000001", "em".getBytes(UTF_8));
    return files;
  }

  static byte[] manifest(Map<String, byte[]> files) {
    StringBuilder lines = new StringBuilder();
    files.forEach((name, bytes) ->
        lines.append("SHA256(%s)= %s\r\n".formatted(name, Hashes.sha256Hex(bytes))));
    return lines.toString().getBytes(UTF_8);
  }

  static byte[] tar(Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
        entry.setSize(file.getValue().length);
        tar.putArchiveEntry(entry);
        tar.write(file.getValue());
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  static byte[] packed(Compression compression, byte[] plain) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    String name = compression == Compression.GZIP ? "gz" : compression.label();
    try (OutputStream packing =
        new CompressorStreamFactory().createCompressorOutputStream(name, bytes)) {
      packing.write(plain);
    }
    return bytes.toByteArray();
  }
}
