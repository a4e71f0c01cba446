package io.sealift.app.trial;

import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.layout.TrialDirectoryGuard;
import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.ClientSettings;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Saves a login for a trial cluster, and makes it the default of the user's commands. A failure to
 * save only prints a notice, because the user can still select the cluster with {@code --dir}.
 * Confined to one thread.
 */
final class TrialLoginSaver {
  private final Map<String, String> environment;
  private final TrialClusterLayout trial;
  private final CommandHintFormatter hints;
  private final Consumer<String> notices;
  private Optional<String> context = Optional.empty();

  TrialLoginSaver(
      Map<String, String> environment,
      TrialClusterLayout trial,
      CommandHintFormatter hints,
      Consumer<String> notices) {
    this.hints = hints;
    this.environment = environment;
    this.trial = trial;
    this.notices = notices;
  }

  /**
   * Makes the trial cluster the current context before it is ready. Other commands then wait for it
   * to start, instead of using the previous cluster.
   */
  void begin() {
    save(Map.of());
    if (context.isEmpty()) {
      return;
    }
    new TrialDirectoryGuard(trial).markTrusted(environment).ifPresent(notices);
    Optional<Path> configuredDirectory =
        ClusterFinder.namedDirectory(environment).map(Path::toAbsolutePath);
    if (!configuredDirectory.equals(Optional.of(trial.root().toAbsolutePath()))) {
      new ClusterFinder(environment).overrideWarning(context.get()).ifPresent(notices);
    }
  }

  /**
   * Adds the started cluster's address and access key to the login that {@link #begin} has saved.
   */
  void complete(ClientSettings login, String console) {
    if (context.isPresent()) {
      Map<String, String> variables = new HashMap<>(login.variables());
      variables.put(ClientSettings.CONSOLE, console);
      save(variables);
    }
  }

  /** The name of the saved login. */
  Optional<String> context() {
    return context;
  }

  private void save(Map<String, String> variables) {
    try {

      SavedContexts contexts = SavedContexts.of(environment);
      String name = contexts.saveTrial(trial.root(), variables);
      context = Optional.of(name);
      contexts
          .current()
          .filter(previous -> !previous.equals(name))
          .ifPresent(previous ->
              notices.accept(
                  "commands now use this cluster (context %s) in place of %s; to go back: %s"
                      .formatted(name, previous, hints.command("context use", previous))));
    } catch (IOException | CommandFailure e) {
      context = Optional.empty();
      notices.accept(
          "cannot save a login (%s): name this cluster with --dir or SEALIFT_DIR"
              .formatted(e.getMessage()));
    }
  }
}
