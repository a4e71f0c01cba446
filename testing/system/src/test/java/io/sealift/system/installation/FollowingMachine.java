package io.sealift.system.installation;

import io.sealift.system.process.Shell;

/**
 * One machine that is the head office, and also a host with Incus, a registry and the imitation of
 * Proxmox.
 */
record FollowingMachine(Machine machine) {
  /** The host has its own home, with only a pull key. It reaches the platforms through relays. */
  private static final String HOST =
      """
      export HOME=/root/host INCUS_SOCKET=/run/relayed-incus PATH=/usr/local/bin:$PATH
      export OS_AUTH_URL=http://127.0.0.1:5000/v3 OS_USERNAME=admin OS_PASSWORD='a b$' OS_PROJECT_NAME=admin
      export OS_USER_DOMAIN_ID=default OS_PROJECT_DOMAIN_ID=default
      mkdir -p $HOME; cd
      """;

  private static final String SET_UP =
      """
      apt install /mnt/sealift*.deb
      sealift server init --host north.example --region north
      sealift account key-create administrator --allow pull --region north >/mnt/host.login
      install /mnt/platforms/qm /usr/local/bin; ln -s qm /usr/local/bin/pvesh
      PATH=/usr/local/bin:$PATH; qm imitate cluster; qm imitate storage files dir 1000; qm imitate pool golden
      cat >/etc/docker/registry/config.yml <<END
      version: 0.1
      storage: {filesystem: {rootdirectory: /var/lib/docker-registry}, delete: {enabled: true}}
      http: {addr: "127.0.0.1:5001"}
      END
      systemctl restart docker-registry
      printf '%s\\n' '[[registry]]' 'location = "localhost:5002"' 'insecure = true' \\
        >/etc/containers/registries.conf
      cat >/etc/systemd/system/relays.service <<END
      [Service]
      ExecStart=sh -c '/mnt/platforms/relay 5002 5001 & /mnt/platforms/relay /run/relayed-incus /var/lib/incus/unix.socket'
      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --now relays
      head -c 24M /dev/urandom >web.raw
      """;

  /** The tests start each pass themselves, so that no timer runs between two of their steps. */
  static final String STOP_TIMERS = "systemctl stop 'sealift-follow@*.timer'";

  static final String AWAIT_STALL =
      "timeout 3m sh -c 'until [ -e /run/stalled ]; do sleep 0.2; done'";

  /** Boots the machine, and logs the host in. Glance does not run yet. */
  static FollowingMachine boot(Lab lab) {
    Shell.run("cp", "-r", "src/test/resources/platforms", lab.shared().toString());
    var booted = new FollowingMachine(lab.boot("north.example", Debian.withPlatforms()));
    booted.machine.run(Machine.QUICK_START, SET_UP);
    booted.host("sealift login </mnt/host.login");
    return booted;
  }

  /** Runs commands with the host's login. */
  String host(String... commands) {
    return machine.run(HOST, String.join("\n", commands));
  }

  /** Runs a command on the host that must end with this exit code, and returns its output. */
  String exits(int code, String command) {
    return host("code=0; %s 2>&1 || code=$?; test $code = %d".formatted(command, code));
  }
}
