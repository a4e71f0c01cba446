package io.sealift.system.simulation.network;

import io.sealift.agent.envelope.CipherSelfTest;
import io.sealift.agent.environment.AgentHardware;
import io.sealift.agent.environment.AgentNetwork;
import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.transfer.BlockPortUrlPath;
import io.sealift.blocks.patch.PatchBuffers;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Connects agents, users and hosts to the real servers of agents, in memory. A machine's name is
 * its address. Each machine has one link to the others, which is fast and short unless a test
 * changes it.
 *
 * <p>TLS is reduced to comparing certificates. Only the bodies on block ports take bandwidth. A
 * region's send limit has no effect unless it is off, because it works on the socket. A tunnel
 * stalls while the API is down, and takes none of the head office's bandwidth.
 */
public final class SimulatedNetwork {
  /**
   * This heap allows one thread for patches, so the number of processors does not change a trace.
   */
  public static final AgentHardware HARDWARE =
      new AgentHardware(12L * PatchBuffers.MAX_BYTES, () -> new CipherSelfTest("simulated", 2e9));

  /** A request of an agent to a block port. */
  public record Pull(
      SimulatedProcess client, BlockPortUrlPath path, ByteRange range, String ticket) {}

  private record Route(SimulatedMachine from, SimulatedMachine to) {}

  private static final class Link {
    Duration latency = Duration.ofMillis(1);
    long bytesPerSecond = 125_000_000;
    long sendsUntilNanos;
    long receivesUntilNanos;
    boolean hasClosedPorts;
    boolean hasTunnel;
    boolean altersBlocks;
  }

  private final Simulation simulation;
  private final SimulatedMachine office;
  private final BooleanSupplier isApiUp;
  private final Map<String, List<MemoryVertx>> servers = new HashMap<>();
  private final Map<SimulatedMachine, Link> links = new HashMap<>();
  private final Map<Route, Boolean> cuts = new HashMap<>();
  private final Map<Route, Long> bytes = new HashMap<>();
  private final List<Consumer<Pull>> observers = new ArrayList<>();

  public SimulatedNetwork(Simulation simulation, SimulatedMachine office, BooleanSupplier isApiUp) {
    this.office = office;
    this.isApiUp = isApiUp;
    this.simulation = simulation;
  }

  /** Returns the sockets of an agent's process. */
  public AgentNetwork attach(SimulatedProcess process) {
    var own = new MemoryVertx(process);
    List<MemoryVertx> ofMachine =
        servers.computeIfAbsent(process.machine().name(), name -> new ArrayList<>());
    ofMachine.removeIf(other -> !other.process.isAlive());
    ofMachine.add(own);
    return new AgentNetwork(
        own::vertx,
        (dialer, timeouts, stop) ->
            connect(process, dialer.endpoint(), timeouts.progress(), Optional.empty(), stop),
        certificate -> {
          own.show(certificate);
          return (request, body, maxBytes) -> fetch(process, certificate, request, body);
        },
        (agent, isThorough) -> probe(process, agent),
        List::of,
        AgentDialers::of,
        (call, listener) -> {});
  }

  /** Drops all packets between two machines. Both still reach Kafka. */
  public void cut(SimulatedMachine one, SimulatedMachine other, boolean isCut) {
    cuts.put(new Route(one, other), isCut);
    cuts.put(new Route(other, one), isCut);
  }

  /** Drops new connections from other machines, as a NAT router does. */
  public void closePorts(SimulatedMachine machine, boolean areClosed) {
    link(machine).hasClosedPorts = areClosed;
  }

  /**
   * Lets the machine's agents use the head office's port from their next start, as {@code join}
   * does.
   */
  public void useTunnel(SimulatedMachine machine) {
    link(machine).hasTunnel = true;
  }

  public boolean hasTunnel(SimulatedMachine machine) {
    return link(machine).hasTunnel;
  }

  /** Makes the machine change a byte in each large body that its block port sends. */
  public void alterBlocks(SimulatedMachine machine) {
    link(machine).altersBlocks = true;
  }

  byte[] asSentBy(SimulatedMachine machine, byte[] body) {
    if (!link(machine).altersBlocks || body.length < 64 << 10) {
      return body;
    }
    byte[] altered = body.clone();
    altered[body.length / 2]++;
    return altered;
  }

  private boolean needsTunnel(SimulatedMachine from, SimulatedMachine to) {
    return link(to).hasClosedPorts && !from.equals(to);
  }

  private boolean isTunneled(SimulatedMachine from, SimulatedMachine to) {
    return needsTunnel(from, to) && link(from).hasTunnel && link(to).hasTunnel;
  }

  /** The head office relays a branch only for agents. */
  private boolean admits(SimulatedProcess client, SimulatedMachine to) {
    SimulatedMachine from = client.machine();
    return !needsTunnel(from, to)
        || (isTunneled(from, to)
            && (to.equals(office)
                || servers.getOrDefault(from.name(), List.of()).stream()
                    .anyMatch(agent -> agent.process.equals(client))));
  }

  /** Sets the delay and the speed of a machine's link, for each direction. */
  public void setLink(SimulatedMachine machine, Duration latency, long bytesPerSecond) {
    link(machine).latency = latency;
    link(machine).bytesPerSecond = bytesPerSecond;
  }

  /** Returns how many bytes of blocks and patches have gone this way. */
  public long bytes(SimulatedMachine from, SimulatedMachine to) {
    return bytes.getOrDefault(new Route(from, to), 0L);
  }

  public void observe(Consumer<Pull> observer) {
    observers.add(observer);
  }

  void pulled(Pull pull) {
    observers.forEach(observer -> observer.accept(pull));
  }

  private Link link(SimulatedMachine machine) {
    return links.computeIfAbsent(machine, any -> new Link());
  }

  boolean reaches(SimulatedMachine from, SimulatedMachine to) {
    boolean passesOffice = isTunneled(from, to) || isTunneled(to, from);
    return (!passesOffice || (from.reaches(office) && isApiUp.getAsBoolean()))
        && from.reaches(to)
        && !cuts.getOrDefault(new Route(from, to), false);
  }

  Duration latency(SimulatedMachine from, SimulatedMachine to) {
    return from.equals(to) ? Duration.ofNanos(50_000) : link(from).latency.plus(link(to).latency);
  }

  /** Queues a packet on both links, and returns how long it needs to pass them. */
  Duration occupy(SimulatedMachine from, SimulatedMachine to, int count) {
    bytes.merge(new Route(from, to), (long) count, Long::sum);
    if (from.equals(to) || count == 0) {
      return Duration.ZERO;
    }
    long now = simulation.elapsedNanos();
    Link out = link(from);
    Link in = link(to);
    out.sendsUntilNanos =
        Math.max(now, out.sendsUntilNanos) + count * 1_000_000_000L / out.bytesPerSecond;
    in.receivesUntilNanos =
        Math.max(now, in.receivesUntilNanos) + count * 1_000_000_000L / in.bytesPerSecond;
    return Duration.ofNanos(Math.max(out.sendsUntilNanos, in.receivesUntilNanos) - now);
  }

  MemoryConnection connect(
      SimulatedProcess client,
      Endpoint endpoint,
      Duration progress,
      Optional<TlsCertificate> shown,
      StopSignal stop)
      throws FailureException {
    try {
      return new MemoryConnection(
          this, client, dial(client, endpoint, stop), endpoint, progress, shown);
    } catch (IOException e) {
      throw BlockConnection.failure(endpoint, e);
    }
  }

  private MemoryVertx dial(SimulatedProcess client, Endpoint endpoint, StopSignal stop)
      throws IOException, FailureException {
    client.requireAlive();
    List<MemoryVertx> there = servers.get(endpoint.host());
    if (there == null) {
      throw new UnknownHostException(endpoint.host());
    }
    SimulatedMachine from = client.machine();
    SimulatedMachine to = there.get(0).process.machine();
    try {
      for (long seconds = 0; !reaches(from, to) || !admits(client, to); seconds++) {
        if (seconds == BlockConnection.Timeouts.DEFAULT.connect().toSeconds()) {
          throw new SocketTimeoutException("Connect timed out");
        }
        client.sleep(Duration.ofSeconds(1));
        stop.check();
      }
      client.sleep(latency(from, to).multipliedBy(2));
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
    return there.stream()
        .filter(server -> server.handler(endpoint.port()).isPresent())
        .findFirst()
        .orElseThrow(() -> new ConnectException("Connection refused"));
  }

  private CompletableFuture<BufferedResponse> fetch(
      SimulatedProcess client,
      TlsCertificate shown,
      SourceControlPortClient.Request request,
      byte[] body) {
    var answer = new CompletableFuture<BufferedResponse>();
    StopSignal stop =
        () -> {
          if (answer.isDone()) {
            throw new FailureException(FailureCode.CANCELLED, "the call was cancelled");
          }
        };
    client.start(
        "http-call",
        () -> {
          try (MemoryConnection connection =
              connect(
                  client,
                  request.agent().controlEndpoint(),
                  request.timeout(),
                  Optional.of(shown),
                  stop)) {
            connection.requireCertificate(request.agent().certificateSha256());
            answer.complete(
                connection.call(
                    request.fields().method(),
                    request.fields().path(),
                    request.headers(),
                    body,
                    stop));
          } catch (FailureException e) {
            answer.completeExceptionally(Objects.requireNonNullElse(e.getCause(), e));
          }
        });
    return answer;
  }

  private LinkProbeResult probe(SimulatedProcess client, AgentRegistered agent) {
    String problem;
    try {
      MemoryVertx server = dial(client, agent.controlEndpoint(), StopSignal.NONE);
      if (server.process.isPaused()) {
        problem = "no answer";
      } else if (!server.certificateSha256().equals(agent.certificateSha256())) {
        problem = NetworkPathFault.otherMachine("it lacks the agent's certificate").finding();
      } else {
        long micros = 2 * latency(client.machine(), server.process.machine()).toNanos() / 1000;
        return new LinkProbeResult(
            agent.region(),
            agent.certificateSha256(),
            agent.blockEndpoint(),
            Optional.empty(),
            micros,
            Optional.empty(),
            isTunneled(client.machine(), server.process.machine()));
      }
    } catch (IOException e) {
      problem = NetworkPathProbe.connectFault(e).finding();
    } catch (FailureException e) {
      problem = String.valueOf(e.getMessage());
    }
    return new LinkProbeResult(
        agent.region(),
        agent.certificateSha256(),
        agent.controlEndpoint(),
        Optional.of(new UntrustedText(problem)),
        0,
        Optional.empty(),
        false);
  }
}
