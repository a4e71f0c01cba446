package io.sealift.agent.kms;

import io.sealift.agent.kms.local.KeyRingPlace;
import io.sealift.agent.kms.local.KnownKeys;
import io.sealift.agent.kms.local.LocalKms;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.copy.IdSource;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;

/** A key service without a cluster. It destroys no key. */
public final class LoneKms {
  private LoneKms() {}

  /** Opens the key ring in the directory, and creates it if it does not exist. */
  public static LocalKms open(
      Path directory, RegionId region, InstantSource clock, IdSource ids, SecureRandom random)
      throws KmsException {
    KnownKeys known = new KnownKeys(region);
    RegionKeyRing ring = new RegionKeyRing(KeyRingPlace.in(directory), known, clock, clock, random);
    known.heard(ring.createAlone(ids));
    return new LocalKms(ring, clock, random);
  }

  /** The same for any place. */
  public static RegionKeyRing ring(KeyRingPlace place, RegionId region, InstantSource clock)
      throws KmsException {
    KnownKeys known = new KnownKeys(region);
    RegionKeyRing ring = new RegionKeyRing(place, known, clock, clock, new SecureRandom());
    ring.moveIn();
    known.heard(ring.createAlone(new RandomIdSource()));
    ring.check();
    return ring;
  }
}
