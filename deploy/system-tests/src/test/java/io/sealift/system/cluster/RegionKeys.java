package io.sealift.system.cluster;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingPlace;
import io.sealift.agent.kms.local.KnownKeys;
import io.sealift.agent.kms.local.LocalKms;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;

/** Opens the key ring of a region directly, without its agents. */
public final class RegionKeys {
  private RegionKeys() {}

  public static LocalKms open(Path keyRing, RegionId region) throws KmsException {
    KnownKeys known = new KnownKeys(region);
    Clock clock = Clock.systemUTC();
    RegionKeyRing ring =
        new RegionKeyRing(KeyRingPlace.in(keyRing), known, clock, clock, new SecureRandom());
    known.heard(ring.createAlone(new RandomIdSource()));
    return new LocalKms(ring, clock, new SecureRandom());
  }
}
