package io.sealift.system.container;

import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.harness.Docker;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * Tests that are given the {@link ComposeCluster}: one for all classes of a run, started for the
 * first test that runs. Where no Docker Engine answers, every test is skipped by its own name.
 */
@Documented
@Tag("containers")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith({OnContainers.Engine.class, OnContainers.Shared.class})
@interface OnContainers {
  /** Checks for Docker before a constructor asks for the cluster. */
  final class Engine implements TestInstancePreConstructCallback {
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext test, ExtensionContext unused) {
      Docker.requireEngine();
    }
  }

  /** Gives methods the cluster, which is stopped when all tests have ended. */
  final class Shared implements ParameterResolver, AfterEachCallback {
    private static final ExtensionContext.Namespace NAMESPACE =
        ExtensionContext.Namespace.create(Shared.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == ComposeCluster.class;
    }

    @Override
    public ComposeCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(NAMESPACE)
          .computeIfAbsent(
              ComposeCluster.class, type -> ComposeCluster.open(), ComposeCluster.class);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      ComposeCluster cluster =
          context.getRoot().getStore(NAMESPACE).get(ComposeCluster.class, ComposeCluster.class);
      if (cluster != null) {
        cluster.collectLogs();
      }
    }
  }
}
