package io.sealift.system.console;

import static io.sealift.testing.Prerequisites.requireSoftware;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * Tests of one cluster, which people use with a browser. Where there is no browser the class is
 * skipped before it starts anything.
 */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(InBrowser.Installed.class)
@interface InBrowser {
  /** Skips classes. */
  final class Installed implements TestInstancePreConstructCallback {
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext test, ExtensionContext unused) {
      requireSoftware(Chromium.isInstalled(), "Chromium or Node.js is not installed");
    }
  }
}
