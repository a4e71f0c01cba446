package io.sealift.cli.context;

import io.sealift.cli.command.Subcommand;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.SavedSites;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code context use} and {@code context delete}. */
@Command
public final class ContextAction extends Subcommand {
  /** What to do with a saved cluster. */
  public enum Action {
    USE("now using %s"),
    DELETE("deleted %s");

    private final String done;

    Action(String done) {
      this.done = done;
    }
  }

  private final Action action;

  @Parameters(paramLabel = "NAME", description = "Name of the saved cluster.")
  private String name = "";

  public ContextAction(Action action) {
    this.action = action;
  }

  @Override
  protected void run() throws IOException, CommandFailure {
    SavedContexts contexts = SavedContexts.of(environment());
    switch (action) {
      case USE -> contexts.use(name);
      case DELETE -> {
        Map<String, String> variables = contexts.variables(name);
        contexts.delete(name);
        if (!contexts.all().containsValue(variables)) {
          SavedSites.delete(environment(), variables);
        }
      }
    }
    printout.result(Map.of("context", name));
    printout.line(action.done.formatted(name));
    if (action == Action.USE) {
      new ClusterFinder(environment()).overriding(name).ifPresent(printout::line);
    }
  }
}
