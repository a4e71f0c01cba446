package io.sealift.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/** Calls {@link Prerequisites#requirePrograms} before a test's constructor can start a cluster. */
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RequiresPrograms.Check.class)
public @interface RequiresPrograms {
  /** The programs' names on the {@code PATH}. */
  String[] value();

  /** Looks for the programs before JUnit creates the test instance. */
  final class Check implements TestInstancePreConstructCallback {
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext test, ExtensionContext unused) {
      Prerequisites.requirePrograms(
          test.getTestClass().getAnnotation(RequiresPrograms.class).value());
    }
  }
}
