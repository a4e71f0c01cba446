package io.sealift.cli;

import io.sealift.client.ClientTunnels;
import io.sealift.net.dial.ProxySettings;
import io.sealift.security.signature.AccessKey;
import java.net.URI;
import java.util.List;

/** Logins for tests that call an agent without a coordinator. */
public final class TestLogins {
  public static final ClientTunnels WITHOUT_TUNNELS =
      new ClientTunnels(
          URI.create("http://localhost"),
          List.of(),
          ProxySettings.NONE,
          new AccessKey("none", "none"));

  private TestLogins() {}
}
