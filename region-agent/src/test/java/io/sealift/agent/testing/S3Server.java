package io.sealift.agent.testing;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.agent.store.s3.BucketStoreLocation;
import io.sealift.agent.store.s3.BucketUrl;
import io.sealift.agent.store.s3.S3Clients;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** A real S3 server on the loopback address, with one bucket. */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "images";
  public static final String ACCESS_KEY = "GK" + "0123456789ab".repeat(2);
  public static final String SECRET_KEY = "0123456789abcdef".repeat(4);

  private static final Map<String, String> KEYS =
      Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY);

  private final ServerProcess process;
  private final String arguments;
  private final int port;
  private final Path credentials;

  private S3Server(ServerProcess process, String arguments, int port, Path directory)
      throws IOException {
    this.process = process;
    this.arguments = arguments;
    this.port = port;
    this.credentials = Files.writeString(directory.resolve("credentials"), credentials(SECRET_KEY));
    process.start(arguments);
  }

  /** The text of a credentials file. */
  public static String credentials(String secret) {
    return "[default]%naws_access_key_id = %s%naws_secret_access_key = %s%n"
        .formatted(ACCESS_KEY, secret);
  }

  /** Starts SeaweedFS, whose conditional writes hold. */
  public static S3Server seaweed(Path directory) throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(KEYS);
    // In its first 15 s, SeaweedFS holds up writes while it wants further volumes.
    environment.put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1");
    ServerProcess weed = new ServerProcess("weed", directory, environment);
    int port = ServerProcess.freePort();
    StringBuilder arguments =
        new StringBuilder(
            "-logtostderr server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false"
                + " -master.electionTimeout=1s -master.volumeSizeLimitMB=1024 -volume.max=40"
                + " -volume.minFreeSpace=0 -filer.localSocket=filer.sock -s3"
                + " -s3.localSocket=s3.sock -s3.port.iceberg=0 -s3.port="
                + port);
    for (String part :
        List.of(
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
            "s3.port.grpc")) {
      arguments.append(" -%s=%d".formatted(part, ServerProcess.freePort()));
    }
    S3Server server = new S3Server(weed, arguments.toString(), port, directory).ready();
    // After its first write, a new server delays or refuses further ones for up to 20 s.
    try (StoreLocation bucket =
        new BucketStoreLocation(server.bucket("start"), directory, new SimpleMeterRegistry())) {
      weed.await(bucket::sharedFiles);
    } catch (StoreException e) {
      throw new IOException(e);
    }
    return server;
  }

  /** Starts Garage, which ignores the conditions of writes. */
  public static S3Server garage(Path directory) throws IOException, InterruptedException {
    ServerProcess garage =
        new ServerProcess("garage", directory, Map.of("GARAGE_CONFIG_FILE", "garage.toml"));
    int port = ServerProcess.freePort();
    Files.writeString(
        directory.resolve("garage.toml"),
        """
        metadata_dir = "meta"
        data_dir = "data"
        replication_factor = 1
        rpc_bind_addr = "127.0.0.1:%1$d"
        rpc_public_addr = "127.0.0.1:%1$d"
        rpc_secret = "%2$s"
        [s3_api]
        s3_region = "us-east-1"
        api_bind_addr = "127.0.0.1:%3$d"
        """
            .formatted(ServerProcess.freePort(), SECRET_KEY, port));
    S3Server server = new S3Server(garage, "server", port, directory);
    garage.run("layout assign -z z -c 1G " + garage.run("node id -q").substring(0, 16));
    garage.run("layout apply --version 1");
    garage.run("key import --yes " + ACCESS_KEY + " " + SECRET_KEY);
    garage.run("key allow --create-bucket " + ACCESS_KEY);
    return server.ready();
  }

  private S3Server ready() throws IOException, InterruptedException {
    process.await(() -> {
      try (S3Client client = client()) {
        if (client.listBuckets().buckets().isEmpty()) {
          client.createBucket(request -> request.bucket(BUCKET));
        }
        return client.putObject(
            request -> request.bucket(BUCKET).key("ready"), RequestBody.fromString("yes"));
      }
    });
    return this;
  }

  /** A client like that of an agent. The caller must close it. */
  public S3Client client() throws StoreException {
    return S3Clients.create(bucket(""), new SimpleMeterRegistry());
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /** The settings of an agent whose store has this prefix, as in its file. */
  public Map<String, String> settings(String prefix) {
    return Map.of(
        "s3.url",
        bucket(prefix).url().toString(),
        "s3.endpoint",
        endpoint().toString(),
        "s3.credentials-file",
        credentials.toString());
  }

  /** The same for an agent in this process. */
  public BucketSettings bucket(String prefix) {
    return bucket(new BucketUrl(BUCKET, prefix), endpoint(), credentials);
  }

  /** The same through a proxy. */
  public BucketSettings bucket(String prefix, URI proxy) {
    return bucket(new BucketUrl(BUCKET, prefix), proxy, credentials);
  }

  public static BucketSettings bucket(BucketUrl url, URI endpoint, Path credentials) {
    return new BucketSettings(
        url,
        Optional.of(endpoint),
        Optional.of("us-east-1"),
        BucketSettings.Addressing.AUTO,
        Optional.empty(),
        Optional.of(credentials),
        1L << 30);
  }

  /** The variables with which the AWS SDK finds this server. */
  public Map<String, String> environment() {
    Map<String, String> all = new HashMap<>(KEYS);
    all.put("AWS_ENDPOINT_URL", endpoint().toString());
    return all;
  }

  public void kill() {
    process.close();
  }

  /** Starts a killed server with its data, and waits until it takes writes. */
  public void start() throws IOException, InterruptedException {
    process.start(arguments);
    ready();
  }

  @Override
  public void close() {
    kill();
  }
}
