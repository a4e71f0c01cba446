package io.sealift.system.installation;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A machine of a {@link Lab}. */
record Machine(Lab lab, String name) {
  /** Prints the services' log if a command fails. */
  private static final String EXPLAIN =
      "trap '[ $? = 0 ] || journalctl --no-pager --lines 60 --unit \"sealift*\"' EXIT\n";

  /** Applies to all units named "sealift-…". The options only save time. */
  static final String QUICK_START =
      """
      mkdir /etc/systemd/system/sealift-.service.d
      cat >/etc/systemd/system/sealift-.service.d/quick.conf <<END
      [Service]
      Environment="JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=128m"
      END
      """;

  /** No timer may fire between two steps of a test, but the doctor would report a stopped one. */
  static final String POSTPONE_TIMERS =
      """
      mkdir /etc/systemd/system/sealift-follow@watcher.service.d
      printf '%s\\n' '[Unit]' ConditionPathExists=/never >/etc/systemd/system/sealift-follow@watcher.service.d/off.conf
      mkdir /etc/systemd/system/sealift-.timer.d
      printf '%s\\n' '[Timer]' OnCalendar= OnActiveSec=1d >/etc/systemd/system/sealift-.timer.d/late.conf
      systemctl daemon-reload
      """;

  /** Waits for a state of machines. Each question starts processes, so it asks seldom. */
  static ConditionFactory await() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1));
  }

  /** The name of the machine's region. */
  String site() {
    return name.replace(".example", "");
  }

  /** Runs shell commands in root's home directory, and returns their output. Each must succeed. */
  String run(List<String> commands) {
    return lab.command("run", name, EXPLAIN + String.join("\n", commands));
  }

  String run(String... commands) {
    return run(List.of(commands));
  }

  /** Runs a command that must fail, and returns its output. */
  String fail(String command) {
    return run("if %s; then exit 1; fi".formatted(command));
  }

  /** Returns when systemd takes commands. Services may still be starting. */
  void switchOn() {
    lab.switchOn(name);
  }

  void cutPower() {
    lab.cutPower(name);
  }

  /** Destroys the machine. A new one takes its name and address, and has only the package. */
  void replace() {
    cutPower();
    lab.command("new-disk", name);
    switchOn();
    run(QUICK_START, "apt install /mnt/sealift_*.deb");
  }

  /** From now on, a firewall drops all connections from other machines, except to these ports. */
  void allowOnly(Integer... ports) {
    lab.command(Stream.concat(Stream.of("firewall", name), Stream.of(ports)).toArray());
  }

  /** From now on, packets between this site and all others vanish. */
  void cutLink() {
    lab.command("link", name, "down");
  }

  void restoreLink() {
    lab.command("link", name, "up");
  }
}
