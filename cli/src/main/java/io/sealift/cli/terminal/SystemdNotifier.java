package io.sealift.cli.terminal;

import io.sealift.runtime.privilege.Subprocesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the state of a service to systemd, and does nothing if systemd has not started this
 * process. Runs {@code systemd-notify}, because Java has no Unix datagram sockets. So units need
 * {@code NotifyAccess=all}.
 */
public final class SystemdNotifier {
  private SystemdNotifier() {}

  /**
   * Sets the line that {@code systemctl status} shows. Call it only when the line changes.
   *
   * @throws IllegalStateException if {@code systemd-notify} cannot be started
   */
  public static void status(String line) {
    send(line, List.of());
  }

  /**
   * Sets the status line and signals readiness, so that dependent units start.
   *
   * @throws IllegalStateException if {@code systemd-notify} cannot be started
   */
  public static void ready(String line) {
    send(line, List.of("--ready"));
  }

  private static synchronized void send(String line, List<String> options) {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    // Replace control characters: the status may contain a server's text, and a newline in it could
    // inject another systemd notification.
    List<String> command =
        new ArrayList<>(List.of("systemd-notify", "--status=" + line.replaceAll("\\p{Cc}", " ")));
    command.addAll(options);
    try {
      Subprocesses.systemTool(command).inheritIO().start().onExit().join();
    } catch (IOException e) {
      throw new IllegalStateException("cannot report to systemd: " + e.getMessage(), e);
    }
  }
}
