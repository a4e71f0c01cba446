package io.sealift.system.simulation.office;

import io.sealift.client.ApiJson;
import io.sealift.client.RestFailures;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.backup.JournalTopicClient;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.engine.EngineUnavailableException;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.net.http.BufferedResponse;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.security.authority.CertificateDirectory;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.ProcessKilledError;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Real coordinators that share one data directory. The first runs on the broker's machine. */
public final class SimulatedHeadOffice {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(20);

  private final Simulation simulation;
  private final MemoryKafka kafka;
  private final Path directory;
  private final SimulatedProcess operator;
  private final Map<String, String> configuration = new TreeMap<>();
  private final List<SimulatedCoordinator> coordinators = new ArrayList<>();
  private final List<String> webhookMessages = new ArrayList<>();

  /** Creates a head office with one coordinator, which is not started. */
  public SimulatedHeadOffice(
      Simulation simulation, MemoryBroker broker, Path directory, List<RegionId> regions) {
    this.simulation = simulation;
    this.kafka = new MemoryKafka(simulation, broker);
    this.directory = directory;
    this.operator = simulation.start(broker.machine(), "operator");
    coordinators.add(new SimulatedCoordinator(this, kafka, broker.machine(), "coordinator-1"));
    set("regions", regions.stream().map(RegionId::value).collect(Collectors.joining(",")));
    set("kafka.bootstrap-servers", "localhost:9092");
    set("coordinator.data-directory", dataDirectory().toString());
    set("authority.directory", authorityDirectory().toString());
    try {
      new CertificateDirectory(authorityDirectory(), simulation.now(), Duration.ofDays(365))
          .createAuthority();
      createSecrets();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The coordinator would draw a random key, which decides how a view is split into pages. */
  private void createSecrets() throws IOException {
    byte[] key = new byte[32];
    operator.random().nextBytes(key);
    Directories.create(dataDirectory());
    AtomicFile.createPrivate(
        new CoordinatorDataDirectory(dataDirectory()).secretsFile(),
        Base64.getEncoder().encodeToString(key) + "\n");
  }

  /** Changes a setting for all later starts. */
  public void set(String key, String value) {
    configuration.put("SEALIFT_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"), value);
  }

  CoordinatorSettings settings(String coordinatorId) {
    set("coordinator.id", coordinatorId);
    try {
      return CoordinatorSettings.of(CoordinatorSettings.read(Optional.empty(), configuration));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  public Path dataDirectory() {
    return directory.resolve("coordinator");
  }

  public Path authorityDirectory() {
    return directory.resolve("tls");
  }

  /** Adds a coordinator on a separate machine. It is not started. */
  public SimulatedCoordinator addCoordinator() {
    String name = "coordinator-" + (coordinators.size() + 1);
    var added = new SimulatedCoordinator(this, kafka, new SimulatedMachine(name), name);
    coordinators.add(added);
    return added;
  }

  public List<SimulatedCoordinator> coordinators() {
    return List.copyOf(coordinators);
  }

  /** Starts all coordinators that do not run, and returns at once. */
  public void start() {
    coordinators.forEach(SimulatedCoordinator::start);
  }

  public void stop() {
    coordinators.forEach(SimulatedCoordinator::stop);
  }

  public void kill() {
    coordinators.forEach(SimulatedCoordinator::kill);
  }

  public void pause(boolean isStopped) {
    coordinators.forEach(coordinator -> coordinator.pause(isStopped));
  }

  public boolean isReady() {
    return coordinators.stream().anyMatch(SimulatedCoordinator::isReady);
  }

  public Optional<String> failure() {
    return coordinators.stream().flatMap(one -> one.failure().stream()).findFirst();
  }

  /**
   * Makes this share of the engine's commits fail: the request or the answer is lost, or the
   * coordinator crashes before it sends the tasks, and restarts.
   */
  public void setCommitFaultPercent(double percent) {
    kafka.setCommitFaultPercent(percent);
  }

  /** Hides the matching input records from the engine. */
  public void loseInputs(Predicate<ConsumerRecord<String, byte[]>> isLost) {
    kafka.isInputLost = isLost;
  }

  /** Lets each poll of the engine return one record, so that a check knows the cause of a batch. */
  public void pollSingleInputs() {
    kafka.pollsSingleInputs = true;
  }

  /** Writes entities that no command can create, and lets the engine be claimed again. */
  public void put(List<? extends Entity> entities) {
    var _ = kafka.fence();
    kafka.rebalance();
    kafka.journal.put(entities);
  }

  /** For an observer: the state in the memory of the engine that commits the batch. */
  public Optional<ClusterState> committingState() {
    return coordinators.stream()
        .filter(one ->
            one.isRunning() && simulation.currentProcess().equals(Optional.of(one.process())))
        .map(SimulatedCoordinator::engineState)
        .findFirst();
  }

  /** Takes the engine from its owner. Any coordinator may claim it next. */
  public void failOver() {
    kafka.rebalance();
  }

  /**
   * Works as {@link Simulation#skip}, but the engine's clock follows, although it never jumps for
   * one owner. The journal gets the last clock reading that an idle engine would have written, and
   * the next owner continues there.
   */
  public void skipIdle(Duration time) {
    simulation.skip(time);
    if (coordinators.stream()
        .noneMatch(one -> one.serves() && kafka.broker.isReachableFrom(one.process()))) {
      return;
    }
    ClockReading.of(state())
        .ifPresent(last -> {
          String owner =
              state().find(EngineClaim.class, EngineClaim.KEY).orElseThrow().coordinatorId();
          Instant now =
              coordinators.stream()
                  .filter(one -> one.isRunning() && one.process().toString().equals(owner))
                  .map(SimulatedCoordinator::process)
                  .findFirst()
                  .orElse(operator)
                  .instant();
          Duration passed = Duration.between(last.wallClock(), now);
          put(
              List.of(
                  ClockReading.next(
                      state(),
                      last.engineTime().plus(Collections.max(List.of(passed, time))),
                      now)));
        });
  }

  /**
   * Returns the committed state, also while no coordinator runs. A replaced journal gives a new
   * object.
   */
  public ClusterState state() {
    return kafka.journal.state();
  }

  /**
   * Shows each committed batch to a check, which must not block. {@link #state} contains the batch
   * by then.
   */
  public void observe(Consumer<Map<String, Optional<Entity>>> observer) {
    kafka.journal.observe(observer);
  }

  /** Returns the journal as {@code sealift restore} reads and writes it. */
  public JournalTopicClient journal() {
    return new JournalTopicClient(kafka.clients(operator, null), operator);
  }

  /** Returns the problems that a coordinator shows. One must serve. */
  public List<Problem> problems() {
    return serving(operator).orElseThrow().calls().api().problems().all();
  }

  /** Returns the bodies of all messages that were posted to webhooks. */
  public List<String> webhookMessages() {
    return List.copyOf(webhookMessages);
  }

  CompletableFuture<BufferedResponse> receiveWebhook(URI url, String contentType, byte[] body) {
    webhookMessages.add(new String(body, StandardCharsets.UTF_8));
    return CompletableFuture.completedFuture(new BufferedResponse(200, new byte[0], ""));
  }

  /** Reads the key from the data directory, because a restore replaces it. */
  public AccessKey administratorKey() {
    Path file = new CoordinatorDataDirectory(dataDirectory()).administratorFile();
    try {
      return AccessKeyFile.openOrCreate(file.toRealPath(), operator.ids());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a command to the engine without the checks of the API. */
  public CompletableFuture<CommandOutcome> send(AccountId account, Command command) {
    return serving(operator)
        .map(one ->
            operator.orTimeout(
                one.calls()
                    .api()
                    .services()
                    .commands()
                    .send(account, new TraceParentFactory().newTrace(), command)
                    .toCompletableFuture(),
                ANSWER_TIMEOUT))
        .orElseGet(() -> CompletableFuture.failedFuture(noCoordinator()));
  }

  /** Calls the API as the administrator. */
  public <A> A call(ApiRoute<?, A> route) throws IOException, InterruptedException {
    return exchange(this::administratorKey, route, Map.of());
  }

  public <Q, A> A call(ApiRoute<Q, A> route, Q request) throws IOException, InterruptedException {
    return exchange(this::administratorKey, route, request);
  }

  public <A> A call(AccessKey key, ApiRoute<?, A> route) throws IOException, InterruptedException {
    return exchange(() -> key, route, Map.of());
  }

  /**
   * Calls the API once, from the machine of the calling thread, and blocks until the answer
   * arrives.
   *
   * @throws RestFailure if the request is refused
   * @throws IOException of another class, if the request may or may not have been carried out
   */
  public <Q, A> A call(AccessKey key, ApiRoute<Q, A> route, Q request)
      throws IOException, InterruptedException {
    return exchange(() -> key, route, request);
  }

  private <A> A exchange(Supplier<AccessKey> key, ApiRoute<?, A> route, Object request)
      throws IOException, InterruptedException {
    SimulatedProcess caller = simulation.currentProcess().orElse(operator);
    SimulatedCoordinator server = serving(caller).orElseThrow(SimulatedHeadOffice::noCoordinator);
    Object fields = request instanceof ListFilter filter ? filter.parameters() : request;
    boolean hasBody = route.method().equals("POST");
    var answer =
        server
            .calls()
            .call(
                key.get(),
                route,
                hasBody ? Map.of() : ApiJson.toStringMap(fields),
                hasBody ? ApiJson.encode(fields) : new byte[0]);
    try {
      return ApiJson.decode(caller.get(answer, ANSWER_TIMEOUT), route.responseType());
    } catch (TimeoutException e) {
      throw new IOException("no answer to " + route, e);
    } catch (ExecutionException e) {
      throw failureOf(route, e);
    }
  }

  private static IOException failureOf(ApiRoute<?, ?> route, ExecutionException failure) {
    Throwable cause = failure.getCause();
    if (cause instanceof RefusedException refused && refused.refusal().code().status() < 500) {
      return RestFailures.of(refused.refusal());
    }
    if (cause instanceof RefusedException
        || cause instanceof EngineUnavailableException
        || cause instanceof RejectedExecutionException
        || cause instanceof ProcessKilledError) {
      return new IOException(route + ": " + cause.getMessage(), cause);
    }
    throw new AssertionError(route + " failed with an unexpected error", cause);
  }

  private Optional<SimulatedCoordinator> serving(SimulatedProcess caller) {
    return coordinators.stream()
        .filter(one -> one.serves() && caller.machine().reaches(one.machine()))
        .findFirst();
  }

  private static IOException noCoordinator() {
    return new ConnectException("no coordinator answers");
  }
}
