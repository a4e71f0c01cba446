package io.sealift.system.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A role gets its time, its threads and its random numbers from a {@code RoleRuntime}, so that the
 * simulation can run it. The lists of exceptions may only shrink.
 */
@Tag("gate")
class RuntimeRulesTest {
  /** The coordinator, the agent, {@code image follow}, and the packages that they share. */
  private static final Pattern ROLES =
      Pattern.compile("io\\.sealift\\.(?!app|benchmark|cli\\b|client(?!\\.follow)).*");

  private static final Pattern FORBIDDEN =
      Pattern.compile(
          String.join(
              "|",
              "SystemRuntime\\.INSTANCE",
              "BootId\\.OWN",
              "System\\.(nanoTime|currentTimeMillis)",
              "(Instant|LocalDate|LocalTime|\\w+DateTime)\\.now",
              "(Clock|InstantSource)\\.system\\w*",
              "(Thread|TimeUnit)\\.(sleep|timedWait)",
              "\\w+\\.wait",
              "LockSupport\\.park\\w*",
              "Condition\\.await\\w*",
              "(Thread|Timer|\\w*ThreadPoolExecutor)\\.<init>",
              "Executors\\.new\\w*",
              "ForkJoinPool\\..*",
              "CompletableFuture\\.(orTimeout|completeOnTimeout|delayedExecutor)",
              "ThreadLocalRandom\\.current"));

  /** The adapters to real devices and servers, which the simulation replaces or does not use. */
  private static final Set<String> ADAPTER_PACKAGES =
      Set.of(
          "io.sealift.runtime.schedule", // The system's runtime itself.
          "io.sealift.net.kafka", // Kafka's clients have their own clock and threads.
          "io.sealift.net.dial", // Real sockets.
          "io.sealift.net.http", // Real sockets.
          "io.sealift.net.tunnel", // Real sockets.
          "io.sealift.operations.doctor", // Checks the real machine.
          "io.sealift.agent.store.s3"); // The AWS SDK has its own clock and threads.

  private static final Set<String> EXCEPTIONS =
      Set.of(
          // These choose the system's runtime for a real process.
          "AgentEnvironment",
          "SystemEnvironment",
          "KeyRingLocator",
          "ImageFollowUpdater",
          // Kafka's and Vault's real clients.
          "BrokerClients",
          "KafkaTaskQueue",
          "KafkaGroupMonitor",
          "VaultKey",
          // Real HTTP listeners and calls.
          "ApiServer",
          "CertificateMonitor",
          "HttpWebhookTransport",
          "KeyCheckClient",
          // The loop of the real "image follow". Simulated hosts have their own.
          "CachedSiteCatalog",
          "FollowWatcher",
          // The programs of real hypervisors.
          "GlanceImport",
          "IncusPlatform",
          "ProxmoxPlatform",
          "Subprocesses",
          // This dates real files for web clients.
          "DirectoryPlatform",
          // This measures the real processor.

          "CipherSelfTest");

  @Test
  void onlyAdaptersUseTheSystemsClocksAndThreads() {
    Map<String, Set<String>> uses = new TreeMap<>();
    for (JavaClass type : ArchitectureTest.ALL) {
      String home = type.getPackageName();
      if (ROLES.matcher(home).matches() && !ADAPTER_PACKAGES.contains(home)) {
        String file = type.getName().replaceAll(".*\\.|\\$.*", "");
        type.getAccessesFromSelf().stream()
            .filter(RuntimeRulesTest::isForbidden)
            .forEach(use -> uses.computeIfAbsent(file, any -> new TreeSet<>()).add(name(use)));
      }
    }

    assertThat(uses).containsOnlyKeys(EXCEPTIONS);
  }

  private static boolean isForbidden(JavaAccess<?> use) {
    boolean usesCommonPool =
        name(use).matches("Completable\\w+\\.\\w+Async")
            && !use.getTarget().getFullName().endsWith("Executor)");
    // A method reference is allowed, because it is the argument of Time.await.
    boolean waitsOnLatch =
        use instanceof JavaMethodCall && name(use).equals("CountDownLatch.await");
    return (usesCommonPool || waitsOnLatch || FORBIDDEN.matcher(name(use)).matches())
        && !use.getOriginOwner().equals(use.getTargetOwner());
  }

  private static String name(JavaAccess<?> use) {
    return use.getTargetOwner().getSimpleName() + "." + use.getName();
  }
}
