package io.sealift.system.cluster;

import com.aliyun.tea.okhttp.ClientHelper;
import com.aliyun.teaopenapi.models.Config;
import com.aliyun.teaopenapi.models.GlobalParameters;
import com.aliyuncs.DefaultAcsClient;
import com.aliyuncs.IAcsClient;
import com.aliyuncs.exceptions.ClientException;
import com.aliyuncs.http.HttpClientConfig;
import com.aliyuncs.http.ProtocolType;
import com.aliyuncs.profile.DefaultProfile;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The official clients, pointed at a cluster. */
record EcsClients(ClusterClient user) {

  /**
   * Makes the present clients open new connections, as they must after a coordinator's restart.
   * They share one pool in each JVM, and fail instead of retrying if a pooled connection is closed.
   */
  static void forgetConnections() {
    ClientHelper.clients.clear();
  }

  URI endpoint() {
    return user.settings().endpoint();
  }

  String accessKeyId() {
    return user.settings().accessKey().id();
  }

  String secret() {
    return user.settings().accessKey().secret();
  }

  private String address() {
    return endpoint().getAuthority();
  }

  /** How the present clients are told of the cluster. */
  Config config() throws IOException {
    Config config =
        new Config()
            .setAccessKeyId(accessKeyId())
            .setAccessKeySecret(secret())
            .setProtocol(endpoint().getScheme())
            .setEndpoint(address());
    Optional<Path> authorities = user.settings().authorities();
    return authorities.isEmpty() ? config : config.setCa(Files.readString(authorities.get()));
  }

  /** The present client: signs the headers. */
  com.aliyun.ecs20140526.Client ecs() throws Exception {
    return new com.aliyun.ecs20140526.Client(config());
  }

  /**
   * The present client with Alibaba's address and the cluster as its proxy, as Terraform uses it.
   */
  com.aliyun.ecs20140526.Client ecsThroughProxy() throws Exception {
    return new com.aliyun.ecs20140526.Client(
        config().setEndpoint("ecs.north.aliyuncs.com").setHttpProxy(endpoint().toString()));
  }

  /** The present client, told to sign the parameters. */
  com.aliyun.ecs20140526.Client ecsWithOldSignature() throws Exception {
    return new com.aliyun.ecs20140526.Client(config().setSignatureAlgorithm("v2"));
  }

  /** A client of one region's keys: all regions have one address, so it adds the region. */
  com.aliyun.kms20160120.Client kms(String region) throws Exception {
    return new com.aliyun.kms20160120.Client(
        config()
            .setGlobalParameters(new GlobalParameters().setQueries(Map.of("RegionId", region))));
  }

  /** The client before it: signs the parameters. */
  IAcsClient legacy(String region) throws ClientException, IOException {
    DefaultProfile profile = DefaultProfile.getProfile(region, accessKeyId(), secret());
    HttpClientConfig http = HttpClientConfig.getDefault();
    http.setProtocolType(ProtocolType.valueOf(endpoint().getScheme().toUpperCase(Locale.ROOT)));
    Optional<Path> authorities = user.settings().authorities();
    if (authorities.isPresent()) {
      http.setSslSocketFactory(TrustedAuthorities.context(authorities.get()).getSocketFactory());
    }
    profile.setHttpClientConfig(http);
    DefaultProfile.addEndpoint(region, "Ecs", address());
    return new DefaultAcsClient(profile);
  }
}
