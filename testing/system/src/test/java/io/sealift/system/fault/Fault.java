package io.sealift.system.fault;

import io.sealift.agent.testing.S3Server;
import io.sealift.agent.testing.VaultServer;
import io.sealift.model.FailureCode;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A kind of fault. To add one, add a constant: {@code inject} causes the fault and returns its
 * repair. A job may fail with the listed codes because of the fault. A fault without codes may only
 * cost time.
 */
enum Fault {
  KILLED_PROCESS(Need.NOTHING) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      Role process = cluster.anyProcess(random);
      cluster.kill(process);
      return () -> cluster.startAgain(process);
    }
  },
  FROZEN_PROCESS(Need.NOTHING) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      Role process = cluster.anyProcess(random);
      cluster.signal(process, "STOP");
      return () -> cluster.signal(process, "CONT");
    }
  },
  KILLED_CLIENT(Need.NOTHING) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      cluster.clients().signalAny("KILL", random);
      return NOTHING_TO_REPAIR;
    }
  },
  INTERRUPTED_CLIENT(Need.NOTHING) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      cluster.clients().signalAny("INT", random);
      return NOTHING_TO_REPAIR;
    }
  },
  WRONG_CLOCK(Need.OWN_CLOCK) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      Role process = cluster.anyProcess(random);
      Duration step =
          any(List.of(Duration.ofSeconds(10), Duration.ofHours(1), Duration.ofDays(1)), random);
      cluster.setClock(process, random.nextBoolean() ? step : step.negated());
      return () -> cluster.setClock(process, Duration.ZERO);
    }
  },
  POWER_CUT(Need.OWN_DISK) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      cluster.cutPower();
      return cluster::restorePower;
    }
  },
  FULL_DISK(Need.OWN_DISK, FailureCode.NO_SPACE, FailureCode.STORE_FAILED) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      cluster.disk().fill();
      return cluster.disk()::makeRoom;
    }
  },
  READ_ONLY_STORE(Need.OWN_DISK, FailureCode.STORE_FAILED) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      return cluster.disk().coverReadOnly(cluster.anyStore(random));
    }
  },
  MISSING_STORE(Need.OWN_DISK, FailureCode.STORE_FAILED) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      return cluster.disk().coverEmpty(cluster.anyStore(random));
    }
  },
  ALTERED_SEGMENTS(Need.NOTHING, FailureCode.SOURCE_CORRUPT) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      return cluster.damageImage(
          random, segments -> segments.forEach(bytes -> bytes[random.nextInt(bytes.length)] ^= 1));
    }
  },
  CUT_SEGMENTS(Need.NOTHING, FailureCode.SOURCE_CORRUPT) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      return cluster.damageImage(
          random,
          segments ->
              segments.replaceAll(bytes -> Arrays.copyOf(bytes, random.nextInt(bytes.length))));
    }
  },
  SWAPPED_SEGMENTS(Need.NOTHING, FailureCode.SOURCE_CORRUPT) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      return cluster.damageImage(random, segments -> Collections.rotate(segments, 1));
    }
  },
  KILLED_S3_SERVER(Need.SERVERS) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) {
      S3Server s3 = cluster.servers().orElseThrow().s3();
      s3.kill();
      return () -> RegionServers.await(s3::start);
    }
  },

  SEALED_VAULT(Need.SERVERS) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      VaultServer vault = cluster.servers().orElseThrow().vault();
      RegionServers.await(vault::seal);
      return () -> RegionServers.await(vault::unseal);
    }
  },

  FLIPPED_BIT(Need.WORKING_CLUSTER) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      return FlippedBit.inject(new Operator(cluster), random);
    }
  },
  OLDER_KEY_RING(Need.WORKING_CLUSTER) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      return OlderKeyRing.inject(new Operator(cluster), random);
    }
  },
  OLDER_BACKUP(Need.WORKING_CLUSTER) {
    @Override
    Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException {
      return OlderBackup.inject(new Operator(cluster), random);
    }
  };

  private static final Repair NOTHING_TO_REPAIR = () -> {};

  /** What a fault needs. */
  enum Need {
    NOTHING,
    /** The fault begins with commands, so it cannot begin during another fault. */
    WORKING_CLUSTER,
    /** An S3 server and Vault. If a run has them, its plan has all of these faults. */
    SERVERS,
    OWN_DISK,
    OWN_CLOCK
  }

  private final Need need;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of makes sets that never change.
  private final Set<FailureCode> explains;

  Fault(Need need, FailureCode... explains) {
    this.need = need;
    this.explains = Set.of(explains);
  }

  abstract Repair inject(FaultyCluster cluster, SplittableRandom random) throws IOException;

  Need need() {
    return need;
  }

  boolean damagesFiles() {
    return explains.contains(FailureCode.SOURCE_CORRUPT);
  }

  boolean failsStores() {
    return explains.contains(FailureCode.STORE_FAILED);
  }

  Set<FailureCode> explains() {
    return explains;
  }

  static <T> T any(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
