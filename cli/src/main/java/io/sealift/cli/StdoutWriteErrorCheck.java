package io.sealift.cli;

import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.client.report.ExitCode;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import picocli.CommandLine;

/**
 * Runs a command, and fails it if its output could not be written, for example to a full disk.
 * {@code PrintWriter} swallows such errors and only sets a flag.
 */
final class StdoutWriteErrorCheck implements CommandLine.IExecutionStrategy {
  @Override
  public int execute(CommandLine.ParseResult parsed) {
    CommandLine root = parsed.commandSpec().commandLine();

    int exitCode = new CommandLine.RunLast().execute(parsed);
    boolean hasWriteError = root.getOut().checkError() || System.out.checkError();
    if (!hasWriteError || exitCode != ExitCode.DONE.value()) {
      return exitCode;
    }
    String reason = probeFailureReason();
    if (!reason.equals("Broken pipe")) { // A broken pipe is normal with "| head".
      CommandErrorHandler.print(
          root.getErr(), "done, but the result is lost: cannot write it: " + reason);
    }
    return ExitCode.FAILED.value();
  }

  /** Finds out why standard output fails, by writing to it again. The first error was swallowed. */
  private static String probeFailureReason() {
    try {
      // Leave this stream open, because closing it would close the process's standard output.
      new FileOutputStream(FileDescriptor.out).write('\n');
      return "unknown reason";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
