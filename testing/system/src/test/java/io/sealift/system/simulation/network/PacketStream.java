package io.sealift.system.simulation.network;

import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One direction of a connection. Its packets arrive in order, and wait while the link is cut. */
final class PacketStream {
  private static final int PACKET_BYTES = 16 << 10;
  private static final Duration RETRANSMIT = Duration.ofSeconds(1);

  private record Packet(int bytes, Runnable arrival) {}

  private final SimulatedNetwork network;
  private final SimulatedProcess from;
  private final SimulatedMachine to;
  private final BooleanSupplier isOpen;
  private final Duration latency;
  private final Queue<Packet> unsent = new ArrayDeque<>();

  PacketStream(
      SimulatedNetwork network,
      SimulatedProcess from,
      SimulatedMachine to,
      BooleanSupplier isOpen) {
    this.network = network;
    this.from = from;
    this.to = to;
    this.isOpen = isOpen;
    this.latency = network.latency(from.machine(), to);
  }

  /**
   * Sends a message that takes no bandwidth. Signatures vary in length, and must not change the
   * timing.
   */
  void send(Runnable arrival) {
    add(new Packet(0, arrival));
  }

  void send(byte[] bytes, Consumer<byte[]> receiver) {
    for (int at = 0; at < bytes.length; at += PACKET_BYTES) {
      byte[] part = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + PACKET_BYTES));
      add(new Packet(part.length, () -> receiver.accept(part)));
    }
  }

  private void add(Packet packet) {
    unsent.add(packet);
    if (unsent.size() == 1) {
      transmit();
    }
  }

  private void transmit() {
    Simulation simulation = from.simulation();
    if (unsent.isEmpty() || !from.isAlive() || !isOpen.getAsBoolean()) {
      unsent.clear();
    } else if (!network.reaches(from.machine(), to) || from.isPaused()) {
      simulation.after(RETRANSMIT, this::transmit);
    } else {
      simulation.after(
          network.occupy(from.machine(), to, unsent.element().bytes()),
          () -> {
            simulation.after(latency, unsent.remove().arrival());
            transmit();
          });
    }
  }
}
