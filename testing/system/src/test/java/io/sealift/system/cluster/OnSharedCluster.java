package io.sealift.system.cluster;

import io.sealift.runtime.file.Directories;
import io.sealift.system.harness.JvmCluster;
import java.io.IOException;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives the constructor of a test class a {@link SharedCluster}. Such a class must not change a
 * region, check the state of the whole cluster, or leave a slow copy running. Accounts that it
 * creates need names that no other class uses.
 *
 * <p>The tag makes the build run these classes in separate JVMs. Otherwise the cluster would run
 * beside tests that measure their process.
 */
@Documented
@Tag("shared")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OnSharedCluster.Resolver.class)
public @interface OnSharedCluster {

  /** Starts the cluster for the first class of a JVM, and creates an account for each class. */
  final class Resolver implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == SharedCluster.class;
    }

    @Override
    public SharedCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
      // Failsafe runs each class as a separate request, so the root context would end too early.
      ExtensionContext.Store store =
          context.getStore(
              ExtensionContext.StoreScope.LAUNCHER_SESSION, ExtensionContext.Namespace.GLOBAL);
      String account = context.getRequiredTestClass().getSimpleName().toLowerCase(Locale.ROOT);
      return store.computeIfAbsent(Started.class).withAccount(account);
    }

    /** JUnit creates this through its constructor, and closes it after the last class. */
    private static final class Started implements AutoCloseable {
      private final Path directory = Files.createTempDirectory("shared-cluster");
      private final SecuredKafka kafka;
      private final JvmCluster cluster;

      Started() throws IOException, InterruptedException, TimeoutException {
        kafka = new SecuredKafka(directory.resolve("secured"), "north,south,west");
        cluster = JvmCluster.with().kafka(kafka).olderVersions().open(directory.resolve("cluster"));
      }

      SharedCluster withAccount(String account) {
        return new SharedCluster(cluster, kafka, account);
      }

      @Override
      public void close() throws IOException {
        cluster.close();
        Directories.delete(directory);
      }
    }
  }
}
