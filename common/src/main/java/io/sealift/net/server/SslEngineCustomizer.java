package io.sealift.net.server;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Creates TLS options that let a Vert.x server configure each {@code SSLEngine} before its
 * handshake. Vert.x itself has no such hook.
 */
public final class SslEngineCustomizer {
  private SslEngineCustomizer() {}

  public static JdkSSLEngineOptions options(Consumer<SSLEngine> customizer) {
    // Keep this class anonymous: a named subclass would make annotation processors look for the
    // code generator of Vert.x.
    return new JdkSSLEngineOptions() {
      @Override
      public JdkSSLEngineOptions copy() {
        return options(customizer);
      }

      @Override
      public SslContextFactory sslContextFactory() {
        return contextFactory(customizer);
      }
    };
  }

  private static SslContextFactory contextFactory(Consumer<SSLEngine> customizer) {
    return new DefaultSslContextFactory(SslProvider.JDK, false) {
      @Override
      public SslContext create() throws SSLException {
        return new DelegatingSslContext(super.create()) {
          @Override
          protected void initEngine(SSLEngine engine) {
            customizer.accept(engine);
          }
        };
      }
    };
  }
}
