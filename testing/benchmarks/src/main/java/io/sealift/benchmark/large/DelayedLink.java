package io.sealift.benchmark.large;

import io.sealift.benchmark.fleet.NetworkHost;
import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A link of 100 Mbit/s with a round trip of 50 ms between two machines, which keep their real TCP
 * stacks. It passes the packets between two TUN devices, because not every kernel has netem. Needs
 * root. Thread-safe.
 */
final class DelayedLink {
  /** The name of the device on both machines. */
  static final String DEVICE = "far";

  private static final long BYTES_PER_SECOND = 100_000_000 / 8;
  private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** Like a router, the link drops a packet that would wait longer than this. */
  private static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_PACKET_BYTES = 1500;

  // From fcntl.h and linux/if_tun.h.
  private static final int READ_WRITE_CLOSE_ON_EXEC = 02 | 02000000;
  private static final long TUNSETIFF = 0x400454ca;
  private static final short TUN_WITHOUT_HEADER = 0x1001;

  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  private record Packet(byte[] bytes, long arrivalNanos) {}

  private DelayedLink() {}

  /** Creates the devices. Their threads end when the devices are deleted. */
  static void connect(NetworkHost first, NetworkHost second)
      throws IOException, InterruptedException {
    int firstDevice = first.call(DelayedLink::createDevice);
    int secondDevice = second.call(DelayedLink::createDevice);
    for (NetworkHost host : List.of(first, second)) {
      host.shell("ip link set %s up txqueuelen 5000".formatted(DEVICE));
    }
    forward(firstDevice, secondDevice);
    forward(secondDevice, firstDevice);
  }

  private static int createDevice() {
    int device = Libc.call("open", "/dev/net/tun", READ_WRITE_CLOSE_ON_EXEC);
    ByteBuffer request = ByteBuffer.allocate(40).order(ByteOrder.nativeOrder());
    request.put(DEVICE.getBytes(StandardCharsets.US_ASCII)).putShort(16, TUN_WITHOUT_HEADER);
    Libc.call("ioctl", device, TUNSETIFF, request.array());
    return device;
  }

  /** Reads or writes a packet. Returns -1 if the device is down or deleted. */
  private static int transfer(String function, int device, byte[] packet) {
    try {
      return (int) Libc.callLong(function, device, packet, packet.length);
    } catch (ErrnoException e) {
      return -1;
    }
  }

  private static void forward(int from, int to) {
    ExecutorService line = Executors.newSingleThreadExecutor(DelayedLink::daemon);
    daemon(
            () -> {
              byte[] buffer = new byte[MAX_PACKET_BYTES];
              long busyUntil = System.nanoTime();
              for (int length; (length = transfer("read", from, buffer)) > 0; ) {
                long now = System.nanoTime();
                if (busyUntil - now < QUEUE_NANOS) {
                  busyUntil =
                      Math.max(busyUntil, now)
                          + TimeUnit.SECONDS.toNanos(length) / BYTES_PER_SECOND;
                  Packet packet =
                      new Packet(Arrays.copyOf(buffer, length), busyUntil + DELAY_NANOS);
                  line.execute(() -> deliver(packet, to));
                }
              }
              line.shutdown();
            })
        .start();
  }

  private static void deliver(Packet packet, int device) {
    for (long left; (left = packet.arrivalNanos() - System.nanoTime()) > 0; ) {
      LockSupport.parkNanos(left);
    }
    var _ = transfer("write", device, packet.bytes());
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "delayed-link");
    thread.setDaemon(true);
    return thread;
  }
}
