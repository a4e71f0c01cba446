package io.sealift.app.broker;

import io.sealift.net.server.KnownClientAddresses;
import io.sealift.net.server.TcpSocketTuning;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A real Kafka broker in this process, both KRaft broker and controller. Its data is kept in one
 * directory, and survives restarts and {@code kill -9}. The broker stops when the disk is full, and
 * restarts when space is available. Two processes cannot use one directory, because Kafka's lock
 * file prevents it.
 */
public final class EmbeddedKafka implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(EmbeddedKafka.class);
  private static final String PORT_FILE = "port";
  private static final long FREE_SPACE_POLL_MILLIS = 500;
  private static final long START_GUARD_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  // Give up restarting the broker after this many consecutive failures not caused by a full disk.
  private static final int MAX_FAILURES = 5;
  private static final Duration STABLE_UPTIME = Duration.ofMinutes(1);

  /** The version of all record batches since Kafka 0.11. */
  private static final byte RECORD_FORMAT = 2;

  private final BrokerStorage storage;
  private final BrokerConnectionLimiter connectionLimiter;
  private final Map<String, String> settings;
  private final String host;
  private final int port;
  private final Runnable onFailure = this::handleFailure;
  private final ScheduledExecutorService supervisor =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "kafka-keeper"));
  private volatile boolean starting;

  // After construction, only the "kafka-keeper" thread uses the next three fields.
  private @Nullable KafkaRaftServer server;
  private long startedAt;
  private int failures;

  /**
   * Starts a broker for clients on this machine. Creates its storage if the directory is new.
   *
   * @param port the port to listen on; 0 reuses the previous run's port if possible, or else picks
   *     a free one
   */
  public EmbeddedKafka(Path directory, int port) {
    this(
        directory,
        KafkaServerProperties.LOOPBACK,
        Optional.empty(),
        port,
        Optional.empty(),
        Optional.empty());
  }

  private EmbeddedKafka(
      Path directory,
      String host,
      Optional<String> bindHost,
      int port,
      Optional<Integer> localPort,
      Optional<BrokerTlsSettings> security) {
    this.host = host;
    try {
      this.storage = BrokerStorage.open(directory);
      this.connectionLimiter =
          new BrokerConnectionLimiter(
              KnownClientAddresses.load(directory, BrokerConnectionLimiter.ADDRESSES_PER_USER));
      this.port = port == 0 ? FreePortFinder.savedOrAny(directory.resolve(PORT_FILE)) : port;
      this.settings =
          KafkaServerProperties.of(
              storage.data(), host, bindHost, this.port, FreePortFinder.anyBut(this.port));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot start kafka in %s: %s".formatted(directory, e.getMessage()), e);
    }
    security.ifPresent(tls -> settings.putAll(tls.settings(settings)));
    localPort.ifPresent(local -> KafkaServerProperties.addLocalListener(settings, local));
    KafkaExitInterceptor.addListener(onFailure);
    start();
    int period = BrokerConnectionLimiter.PERIOD_SECONDS;
    var _ =
        supervisor.scheduleWithFixedDelay(
            haltOnFailure(connectionLimiter::nextPeriod), 1, period, TimeUnit.SECONDS);
  }

  /**
   * Starts a broker that accepts remote clients over mutual TLS.
   *
   * @param host the name under which clients reach this machine; with 127.0.0.1, the broker accepts
   *     only local connections
   * @throws IOException with the reason, if the broker does not start
   */
  public static EmbeddedKafka startSecured(
      Path directory, String host, int port, Optional<Integer> localPort, BrokerTlsSettings tls)
      throws IOException {
    return startSecured(directory, host, Optional.empty(), port, localPort, tls);
  }

  static EmbeddedKafka startSecured(
      Path directory,
      String host,
      Optional<String> bindHost,
      int port,
      Optional<Integer> localPort,
      BrokerTlsSettings tls)
      throws IOException {
    try {
      return new EmbeddedKafka(directory, host, bindHost, port, localPort, Optional.of(tls));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (KafkaException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Renames the data directory of a stopped broker, so that it starts empty. The old data may be
   * too damaged for a start.
   *
   * @throws IOException if the data has a format that this Sealift version cannot read
   */
  public static void setAside(Path directory) throws IOException {
    BrokerStorage.setAside(directory);
  }

  /** Preloads the native libraries that the broker needs for sockets and compression codecs. */
  public static void loadNativeCode() {
    TcpSocketTuning.loadNativeCode();
    for (String codec : List.of("lz4", "snappy", "zstd")) {
      try (OutputStream output =
          Compression.of(codec)
              .build()
              .wrapForOutput(new ByteBufferOutputStream(1), RECORD_FORMAT)) {
        output.write(0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** The value of {@code bootstrap.servers} for clients. */
  public String bootstrapServers() {
    return host + ":" + port;
  }

  private void start() {
    starting = true;
    Thread guard = new Thread(this::guardStart, "kafka-start");
    guard.setDaemon(true);
    guard.start();
    try {
      KafkaRaftServer newServer =
          new KafkaRaftServer(
              new KafkaConfig(settings, false), new MonotonicKafkaTime(storage.data()));
      newServer.startup();
      server = newServer;
      TcpSocketTuning.clampSegmentSize(port);
      LimitingChannelBuilder.install(newServer, connectionLimiter);
      startedAt = System.nanoTime();
    } finally {
      starting = false;
    }
  }

  /**
   * Terminates the process if the disk fills up while the broker starts. Otherwise Kafka would
   * mistake its records for damaged ones, and delete them.
   */
  private void guardStart() {
    while (starting) {
      storage.shortageInRecovery().ifPresent(EmbeddedKafka::halt);
      LockSupport.parkNanos(START_GUARD_INTERVAL_NANOS);
    }
  }

  /** Called on one of Kafka's threads when the broker cannot continue. */
  private void handleFailure() {
    if (starting) {
      halt(storage.shortage().orElse("it failed while it started"));
    }
    supervisor.execute(haltOnFailure(this::stopAndRestart));
  }

  private void stopAndRestart() {
    if (server == null) {
      return;
    }
    Optional<String> shortage = storage.shortage();
    boolean wasStable = System.nanoTime() - startedAt > STABLE_UPTIME.toNanos();
    failures = wasStable || shortage.isPresent() ? 0 : failures + 1;
    if (failures > MAX_FAILURES) {
      halt("it fails repeatedly, although its disk has free space");
    }
    LOGGER
        .atError()
        .addKeyValue("reason", shortage.orElse("its disk failed"))
        .log("kafka has stopped until its disk has free space");
    // Set the interrupt flag, so that Kafka's shutdown does not wait up to five minutes for the
    // controller, which may have failed too.
    Thread.currentThread().interrupt();
    stop();
    if (Thread.interrupted()) {
      LOGGER.atDebug().log("kafka stopped without a wait");
    }
    restart();
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // Kafka declares no narrower type.
  private void restart() {
    if (storage.shortage().isPresent()) {
      ScheduledFuture<?> _ =
          supervisor.schedule(
              haltOnFailure(this::restart), FREE_SPACE_POLL_MILLIS, TimeUnit.MILLISECONDS);
      return;
    }
    try {
      storage.forceLogRecovery();
      start();
      LOGGER.atWarn().log("kafka has started again");
    } catch (IOException | RuntimeException e) {
      halt("it does not start again: " + e.getMessage());
    }
  }

  private void stop() {
    KafkaRaftServer stopping = server;
    server = null;
    if (stopping != null) {
      stopping.shutdown();
      stopping.awaitShutdown();
    }
  }

  /**
   * Wraps a task so that its failure ends the process. The executor would swallow the failure, and
   * leave the process without a working broker.
   */
  @SuppressWarnings("checkstyle:IllegalCatch")
  private static Runnable haltOnFailure(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        halt(e.toString());
      }
    };
  }

  /**
   * Logs the reason, and halts the JVM with exit code 1, as a standalone Kafka does after a fatal
   * error.
   */
  private static void halt(String reason) {
    LOGGER.atError().addKeyValue("reason", reason).log("kafka ends this process");
    Runtime.getRuntime().halt(1);
  }

  /** Stops the broker. Everything that it accepted is on disk afterwards. */
  @Override
  public void close() {
    KafkaExitInterceptor.removeListener(onFailure);
    Future<?> stopped =
        supervisor.submit(() -> {
          stop();
          // This also cancels the restart of a broker that is waiting for free disk space.
          supervisor.shutdownNow();
        });
    try {
      stopped.get();
    } catch (ExecutionException e) {
      throw new KafkaException("cannot stop kafka: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
