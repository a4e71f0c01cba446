package io.sealift.site.setup;

import io.sealift.cli.terminal.Printout;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.config.ConfigException;
import io.sealift.copy.RegionId;
import io.sealift.site.standalone.StoreAndKeySettings;
import io.sealift.site.standalone.StoreChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The bucket and the Vault of a machine's agent, while {@code server init} or {@code join} sets
 * them up.
 */
record StoreSetup(MachineLayout layout, SettingsFile agent, StoreChange change) {
  /**
   * Adds the AWS variables of the environment to the agent's settings, which have the options
   * already. Saves nothing.
   */
  static StoreSetup of(SetupOptions options, SettingsFile agent, Map<String, String> environment)
      throws IOException, CommandFailure {
    MachineLayout layout = options.layout();
    Map<String, String> given = agent.storeAndKeys();
    given.keySet().retainAll(options.given().keySet());
    try {
      StoreChange change =
          StoreChange.of(agent.storeAndKeys(), given, environment, layout.s3Credentials());
      if (change.lacksCredentials()
          && layout.isPackage()
          && Stream.of("AWS_SESSION_TOKEN", "AWS_PROFILE").anyMatch(environment::containsKey)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "the service cannot use your AWS session or profile: set a permanent AWS_ACCESS_KEY_ID"
                + " and AWS_SECRET_ACCESS_KEY, or add --set s3.credentials-file=FILE");
      }
      agent.requireVisible(new StoreAndKeySettings(change.settings()).files().values());
      change.settings().forEach(agent::set);
      return new StoreSetup(layout, agent, change);
    } catch (ConfigException e) {
      throw invalid(e);
    }
  }

  private static CommandFailure invalid(ConfigException cause) {
    return new CommandFailure(ExitCode.USAGE, String.join("; ", cause.problems()), cause);
  }

  /** Tries the servers, and then runs the command's own checks. */
  <T> T check(StoreChange.Trial<T, CommandFailure> more) throws IOException, CommandFailure {
    try {
      SettingsFile saved = new SettingsFile(Role.AGENT, layout);
      Optional<StoreAndKeySettings> old =
          saved.isNew()
              ? Optional.empty()
              : Optional.of(new StoreAndKeySettings(saved.storeAndKeys()));
      return change.tryOut(
          settings -> {
            settings.check(new RegionId(agent.get(SetupOptions.REGION)), 1);
            if (old.isPresent()) {
              settings.requireStoreOf(
                  old.get(),
                  Path.of(saved.get(SetupOptions.STORE)),
                  Path.of(agent.get(SetupOptions.STORE)));
            }
            return more.run(settings);
          });
    } catch (ConfigException e) {
      throw invalid(e);
    }
  }

  /** Writes the credentials, and tells the user where the agent gets them. */
  void save(Printout printout) throws IOException {
    if (change.credentials().isPresent()) {
      layout.writeSettings(layout.s3Credentials(), change.credentials().get());
    }
    change.notice(layout.settings()).ifPresent(printout::line);
    if (change.lacksCredentials()) {
      printout.line(
          "No S3 credentials were saved, and a service cannot read ~/.aws. Unless the machine has a"
              + " role, repeat this with --set s3.credentials-file=FILE.");
    }
  }
}
