package io.sealift.cli.command;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of commands. It provides the output with its {@code --json} option, the
 * environment variables, standard input and the exit code.
 */
public abstract class Subcommand implements Callable<Integer> {
  @Mixin protected final CommandOutput commandOutput = new CommandOutput();
  @Spec private CommandSpec spec = CommandSpec.create();
  private Map<String, String> environment = Map.of();
  private InputStream input = InputStream.nullInputStream();
  private ExitCode exitCode = ExitCode.DONE;

  /**
   * Gives the environment and standard input to all commands of a tree, before one of them runs.
   */
  public static void connect(CommandLine tree, Map<String, String> environment, InputStream input) {
    if (tree.getCommand() instanceof Subcommand command) {
      command.environment = environment;
      command.input = input;
    }
    tree.getSubcommands().values().forEach(subcommand -> connect(subcommand, environment, input));
  }

  /**
   * Runs the command. After a normal return, the exit code is 0 unless {@link #exitWith} has set
   * another.
   *
   * @throws CommandFailure to end the command with the failure's message and exit code
   */
  protected abstract void run() throws IOException, InterruptedException, CommandFailure;

  @Override
  public Integer call() throws IOException, InterruptedException, CommandFailure {
    exitCode = ExitCode.DONE;
    run();
    if (exitCode != ExitCode.DONE) {
      commandOutput.failure(exitCode, exitCode.meaning());
    }
    return exitCode.value();
  }

  /**
   * Sets the exit code for a command that returns normally but must signal a failure, for example
   * after printing a failed job.
   */
  protected final void exitWith(ExitCode code) {
    exitCode = code;
  }

  protected final Map<String, String> environment() {
    return environment;
  }

  protected final InputStream input() {
    return input;
  }

  /** Reads the first bytes of standard input. */
  protected final byte[] readInput(int maxBytes) throws IOException {
    // Wrap the stream, because FileInputStream.readNBytes seeks, which fails on a pipe.
    return new BufferedInputStream(input).readNBytes(maxBytes);
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /** Returns the formatter for suggested command lines, which the user can paste into a shell. */
  protected final CommandHintFormatter hints() {
    return commandOutput.hints();
  }

  protected final CommandSpec spec() {
    return spec;
  }
}
