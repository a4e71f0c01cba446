package io.sealift.security.tls;

import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.Provider;
import java.security.Security;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import org.jspecify.annotations.Nullable;

/**
 * A security provider that makes {@link SystemTrustStore} Java's default source of CA certificates,
 * for libraries such as Kafka's clients and the AWS SDK. It does not affect a library that is
 * configured with its own trust store.
 */
public final class SystemTrustProvider extends Provider {
  private static final long serialVersionUID = 1;
  private static final String ALGORITHM = "PKIX";

  private SystemTrustProvider() {
    super("Sealift", "1", "The authorities of this machine");
    putService(
        new Service(this, "TrustManagerFactory", ALGORITHM, Factory.class.getName(), null, null) {
          @Override
          public Object newInstance(@Nullable Object parameter) {
            return new Factory();
          }
        });
  }

  /**
   * Makes the system's trust store the default for the whole process. Idempotent. This is slow, so
   * do not call it at the start of every command.
   */
  public static synchronized void install() {
    if (Security.insertProviderAt(new SystemTrustProvider(), 1) > 0) {
      SSLContext.setDefault(SystemTrustStore.ofProcess().context());
    }
  }

  private static final class Factory extends TrustManagerFactorySpi {
    private TrustManager[] trustManagers = {};

    @Override
    protected void engineInit(@Nullable KeyStore keyStore) throws KeyStoreException {
      if (keyStore == null) {
        trustManagers = new TrustManager[] {SystemTrustStore.ofProcess().trustManager()};
      } else {
        TrustManagerFactory factory = jdkFactory();
        factory.init(keyStore);
        trustManagers = factory.getTrustManagers();
      }
    }

    @Override
    protected void engineInit(ManagerFactoryParameters parameters)
        throws InvalidAlgorithmParameterException {
      TrustManagerFactory factory = jdkFactory();
      factory.init(parameters);
      trustManagers = factory.getTrustManagers();
    }

    @Override
    protected TrustManager[] engineGetTrustManagers() {
      return trustManagers.clone();
    }

    private static TrustManagerFactory jdkFactory() {
      try {
        return TrustManagerFactory.getInstance(ALGORITHM, "SunJSSE");
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("this JDK has no TLS", e);
      }
    }
  }
}
