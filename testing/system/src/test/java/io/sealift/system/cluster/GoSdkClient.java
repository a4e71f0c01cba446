package io.sealift.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.ClientSettings;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.SocketFactory;

/**
 * Asks as the Go client does that Terraform's provider is built on: every parameter in the form of
 * a POST, parameters without a value left out but for an empty {@code SignatureType}, the region
 * with every request, and the older signature. Regions have addresses that follow from their names,
 * and the coordinator is the proxy that leads there.
 *
 * @param region of the requests that name none
 */
record GoSdkClient(URI proxy, SocketFactory sockets, String keyId, String secret, String region) {
  /** What came back. */
  record Reply(int status, JsonNode body) {
    String code() {
      return body.path("Code").asText();
    }
  }

  static GoSdkClient of(ClusterClient user, String region) throws IOException {
    ClientSettings settings = user.settings();
    SocketFactory sockets =
        settings.authorities().isEmpty()
            ? SocketFactory.getDefault()
            : TrustedAuthorities.context(settings.authorities().get()).getSocketFactory();
    AccessKey key = settings.accessKey();
    return new GoSdkClient(settings.endpoint(), sockets, key.id(), key.secret(), region);
  }

  /** An answer that is none of a refusal. */
  JsonNode call(String action, String... parameters)
      throws IOException, InterruptedException, GeneralSecurityException {
    Reply reply = ask(action, parameters);
    assertThat(reply.status()).as("%s: %s", action, reply.body()).isEqualTo(200);
    return reply.body();
  }

  /** The id of the snapshot of an image's system disk. */
  String systemSnapshot(String imageRegion, String imageId)
      throws IOException, InterruptedException, GeneralSecurityException {
    return call("DescribeImages", "RegionId", imageRegion, "ImageId", imageId)
        .at("/Images/Image/0/DiskDeviceMappings/DiskDeviceMapping/0/SnapshotId")
        .asText();
  }

  /** The id of the disk that an image was imported from. */
  String systemDisk(String imageRegion, String imageId)
      throws IOException, InterruptedException, GeneralSecurityException {
    String snapshotIds = "[\"" + systemSnapshot(imageRegion, imageId) + "\"]";
    return call("DescribeSnapshots", "RegionId", imageRegion, "SnapshotIds", snapshotIds)
        .at("/Snapshots/Snapshot/0/SourceDiskId")
        .asText();
  }

  Reply ask(String action, String... parameters)
      throws IOException, InterruptedException, GeneralSecurityException {
    Map<String, String> given = new TreeMap<>();
    given.put("RegionId", region);
    for (int i = 0; i < parameters.length; i += 2) {
      if (!parameters[i + 1].isEmpty()) {
        given.put(parameters[i], parameters[i + 1]);
      }
    }
    String host = "ecs.%s.aliyuncs.com".formatted(given.getOrDefault("RegionId", ""));
    return ask(host, "2014-05-26", action, given);
  }

  /** Sends exactly these parameters, and those of the signature. */
  Reply ask(String host, String version, String action, Map<String, String> parameters)
      throws IOException, InterruptedException, GeneralSecurityException {
    Map<String, String> form = new TreeMap<>(parameters);
    form.put("Action", action);
    form.put("Version", version);
    form.put("Format", "JSON");
    form.put("Timestamp", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    form.put("AccessKeyId", keyId);
    form.put("SignatureMethod", "HMAC-SHA1");
    form.put("SignatureType", "");
    form.put("SignatureVersion", "1.0");
    form.put("SignatureNonce", UUID.randomUUID().toString());
    form.put("Signature", signature(form));
    return send(
        "POST",
        URI.create("http://" + host + "/"),
        formed(form),
        "x-acs-action: " + action,
        "x-acs-version: " + version,
        "x-acs-credentials-provider: static_ak",
        "x-sdk-client: golang/1.0.0");
  }

  /** Sends a signed request. Java's own client cannot talk to a proxy over TLS. */
  Reply send(String method, URI target, String form, String... headers) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "%s %s HTTP/1.1".formatted(method, target),
                "Host: " + target.getAuthority(),
                "Connection: close",
                "Content-Type: application/x-www-form-urlencoded",
                "Content-Length: " + form.length()));
    lines.addAll(List.of(headers));
    try (Socket socket = sockets.createSocket(proxy.getHost(), proxy.getPort())) {
      socket.setSoTimeout((int) ClusterClient.TIMEOUT.toMillis());
      socket.setTcpNoDelay(true);
      socket
          .getOutputStream()
          .write((String.join("\r\n", lines) + "\r\n\r\n" + form).getBytes(UTF_8));
      String[] response =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return new Reply(
          Integer.parseInt(response[0].split(" ", 3)[1]),
          StrictJson.mapper().readTree(response[1]));
    }
  }

  private String signature(Map<String, String> query) throws GeneralSecurityException {
    String canonical = formed(query).replace("+", "%20").replace("*", "%2A").replace("%7E", "~");
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec((secret + "&").getBytes(UTF_8), "HmacSHA1"));
    byte[] signed = mac.doFinal(("POST&%2F&" + escaped(canonical)).getBytes(UTF_8));
    return Base64.getEncoder().encodeToString(signed);
  }

  private static String formed(Map<String, String> query) {
    return query.entrySet().stream()
        .map(pair -> escaped(pair.getKey()) + "=" + escaped(pair.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String escaped(String text) {
    return URLEncoder.encode(text, UTF_8).replace("*", "%2A").replace("%7E", "~");
  }
}
