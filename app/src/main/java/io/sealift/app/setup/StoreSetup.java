package io.sealift.app.setup;

import io.sealift.app.layout.MachineLayout;
import io.sealift.app.layout.Role;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.StoreAndKeySettings;
import io.sealift.app.layout.StoreSettingsChange;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.runtime.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks and saves the S3 and Vault settings of this machine's agent during set-up. */
public record StoreSetup(MachineLayout layout, SettingsFile agent, StoreSettingsChange change) {
  /**
   * Merges the AWS environment variables into the agent's settings. The caller must already have
   * applied {@code overrides} to {@code agent}. Saves nothing.
   *
   * @throws CommandFailure with {@code USAGE} if the settings are invalid, or the service could not
   *     use the credentials
   */
  public static StoreSetup of(
      MachineLayout layout,
      SettingsFile agent,
      SettingOverrides overrides,
      Map<String, String> environment)
      throws IOException, CommandFailure {

    StoreAndKeySettings.requireCurrentFormat(Path.of(agent.get(SettingsFile.STORE)));
    Map<String, String> overriddenSettings = agent.storeAndKeys();
    overriddenSettings.keySet().retainAll(overrides.values().keySet());
    try {
      StoreSettingsChange change =
          StoreSettingsChange.of(
              agent.storeAndKeys(), overriddenSettings, environment, layout.s3Credentials());
      if (change.lacksCredentials()
          && layout.isPackage()
          && Stream.of("AWS_SESSION_TOKEN", "AWS_PROFILE").anyMatch(environment::containsKey)) {
        throw CommandFailure.usage(
            "the service cannot use your AWS session or profile: set a permanent AWS_ACCESS_KEY_ID"
                + " and AWS_SECRET_ACCESS_KEY, or add --set s3.credentials-file=FILE");
      }
      agent.requireVisible(new StoreAndKeySettings(change.settings()).files().values());
      change.settings().forEach(agent::set);
      return new StoreSetup(layout, agent, change);
    } catch (ConfigException e) {
      throw usageError(e);
    }
  }

  private static CommandFailure usageError(ConfigException cause) {
    return CommandFailure.usage(String.join("; ", cause.problems()), cause);
  }

  /**
   * Returns the new S3 and key settings. They can refer to an S3 credentials file that exists only
   * after {@link #save}.
   *
   * @throws CommandFailure with {@code USAGE} if the settings are invalid
   */
  public StoreAndKeySettings settings() throws CommandFailure {
    try {
      return new StoreAndKeySettings(change.settings());
    } catch (ConfigException e) {
      throw usageError(e);
    }
  }

  /**
   * Checks that the S3 bucket and Vault work and support the given number of agents. Then runs the
   * additional checks in {@code extraCheck}.
   *
   * @throws IOException if a server is unusable, or the new location does not contain the region's
   *     existing store
   * @throws CommandFailure with {@code USAGE} if the settings are invalid
   */
  public <T> T check(
      int agentCount, StoreSettingsChange.SettingsCheck<T, CommandFailure> extraCheck)
      throws IOException, CommandFailure {
    try {
      SettingsFile saved = new SettingsFile(Role.AGENT, layout);
      Optional<StoreAndKeySettings> old =
          saved.isNew()
              ? Optional.empty()
              : Optional.of(new StoreAndKeySettings(saved.storeAndKeys()));
      return change.runCheck(settings -> {
        settings.check(new RegionId(agent.get(SettingsFile.REGION)), agentCount);
        if (old.isPresent()) {
          settings.requireStoreOf(
              old.get(),
              Path.of(saved.get(SettingsFile.STORE)),
              Path.of(agent.get(SettingsFile.STORE)));
        }
        return extraCheck.run(settings);
      });
    } catch (ConfigException e) {
      throw usageError(e);
    }
  }

  /**
   * Saves any new S3 credentials, and tells the user where the agent will read its credentials
   * from.
   */
  public void save(Consumer<String> notices) throws IOException {
    if (change.credentials().isPresent()) {
      layout.writeSettings(layout.s3Credentials(), change.credentials().get());
    }
    change.notice(layout.settings()).ifPresent(notices);
    if (change.lacksCredentials() && layout.isPackage()) {
      notices.accept(
          "No S3 credentials were saved, and a service cannot read ~/.aws. Unless the machine has a"
              + " role, repeat this with --set s3.credentials-file=FILE.");
    }
  }

  /**
   * Refuses a store's directory that the agent would refuse. Call it after the directory has its
   * owner.
   */
  public void checkDirectory() throws IOException, CommandFailure {
    settings().checkDirectory(Path.of(agent.get(SettingsFile.STORE)), new AgentId("set-up"));
  }
}
