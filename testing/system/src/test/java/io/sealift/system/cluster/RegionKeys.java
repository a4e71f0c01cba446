package io.sealift.system.cluster;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.LocalKms;
import io.sealift.agent.testing.LoneKms;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;

/** Opens the key ring of a region directly, without its agents. */
public final class RegionKeys {
  private RegionKeys() {}

  public static LocalKms open(Path keyRing, RegionId region) throws KmsException {
    return LoneKms.open(
        keyRing, region, Clock.systemUTC(), new RandomIdSource(), new SecureRandom());
  }
}
