package io.sealift.system.console;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The people of each test. Each has a separate profile in a browser that all tests of the class
 * share. A test fails if one of them saw an error. Used by the test's thread. The test class must
 * have one instance for all tests.
 */
final class ConsoleUsers implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private final Supplier<URI> endpoint;
  private final List<ConsoleUser> users = new ArrayList<>();
  private @Nullable Chromium chromium;

  /**
   * Creates users of the console at one coordinator.
   *
   * @param endpoint the coordinator's address, read when a person comes
   */
  ConsoleUsers(Supplier<URI> endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    chromium = Chromium.start();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try {
      users.forEach(ConsoleUser::assertContent);
    } finally {
      users.forEach(ConsoleUser::leave);
      users.clear();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (chromium != null) {
      chromium.close();
      chromium = null;
    }
  }

  /** A new person, in a browser without cookies. */
  ConsoleUser come() {
    if (chromium == null) {
      throw new IllegalStateException("no browser runs");
    }
    ConsoleUser user =
        new ConsoleUser(chromium.profile(ConsoleUser.WIDE, ConsoleUser.HEIGHT), endpoint.get());
    users.add(user);
    return user;
  }
}
