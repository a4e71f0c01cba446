package io.sealift.cli.context;

import io.sealift.cli.command.Subcommand;
import io.sealift.client.ClusterFinder;
import io.sealift.client.SavedContexts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.KnownSitesCache;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The base of the commands that select or delete a context: a cluster's saved address and access
 * key.
 */
public abstract class ContextChangeCommand extends Subcommand {
  @Parameters(paramLabel = "NAME", description = "Name of the saved cluster.")
  String name = "";

  /** {@code context use}: makes a saved cluster the default for later commands. */
  @Command(description = "Use a saved cluster from now on.")
  public static final class Use extends ContextChangeCommand {
    @Override
    protected void run() throws IOException, CommandFailure {
      SavedContexts.of(environment()).use(name);
      commandOutput.result(Map.of("context", name));
      commandOutput.line("now using " + name);
      new ClusterFinder(environment()).overrideWarning(name).ifPresent(commandOutput::line);
    }
  }

  /** {@code context delete}: deletes a cluster's saved address and access key from this machine. */
  @Command(
      aliases = "rm",
      description = "Delete a saved cluster and its access key from this machine.")
  public static final class Delete extends ContextChangeCommand {
    @Override
    protected void run() throws IOException, CommandFailure {
      SavedContexts contexts = SavedContexts.of(environment());
      Map<String, String> variables = contexts.variables(name);
      contexts.delete(name);
      if (!contexts.all().containsValue(variables)) {
        KnownSitesCache.delete(environment(), variables);
      }
      commandOutput.result(Map.of("context", name));
      commandOutput.line("deleted " + name);
    }
  }
}
