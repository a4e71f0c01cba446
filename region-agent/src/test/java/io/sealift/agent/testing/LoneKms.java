package io.sealift.agent.testing;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.kms.local.LocalKms;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.kms.vault.VaultKey;
import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import io.sealift.runtime.schedule.ManualRuntime;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** A key service without a cluster. It destroys no key. */
public final class LoneKms {
  private LoneKms() {}

  /** Opens the key ring in the directory, and creates it if it does not exist. */
  public static LocalKms open(
      Path directory, RegionId region, InstantSource clock, IdSource ids, SecureRandom random)
      throws KmsException {
    KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(region);
    RegionKeyRing ring =
        new RegionKeyRing(KeyRingLocator.in(directory), keyDirectives, clock, clock, random);
    create(ring, region, keyDirectives, ids);
    return new LocalKms(ring, clock, random);
  }

  /** The same for any place. */
  public static RegionKeyRing ring(KeyRingLocator locator, RegionId region, InstantSource clock)
      throws KmsException {
    KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(region);
    RegionKeyRing ring =
        new RegionKeyRing(locator, keyDirectives, clock, clock, new SecureRandom());
    ring.migrateToBucket();
    create(ring, region, keyDirectives, new RandomIdSource());
    ring.check();
    return ring;
  }

  /** Creates the ring, and accepts it as a coordinator would. */
  public static void create(
      RegionKeyRing ring, RegionId region, KeyDirectiveTracker keyDirectives, IdSource ids)
      throws KmsException {
    ring.create(ids);
    var id = Optional.of(ring.check().ringId());
    keyDirectives.apply(
        new KeyRingAccepted(region, id, Optional.empty(), true, false, true, List.of(), false));
  }

  /** Locates a ring. Its caches, including Vault's, expire by {@code clock}. */
  public static KeyRingLocator locator(
      KeyRingSettings keys,
      KeyRingLocator.SharedFilesSupplier store,
      MeterRegistry meters,
      InstantSource clock) {
    return new KeyRingLocator(
        keys,
        store,
        keys.vault().map(vault -> new VaultKey(vault, meters, clock)),
        new ManualRuntime(clock, clock));
  }
}
