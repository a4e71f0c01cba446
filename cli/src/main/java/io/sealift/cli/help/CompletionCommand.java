package io.sealift.cli.help;

import io.sealift.client.report.ExitCode;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code completion bash}: a script that completes commands and options in a shell. */
@Command(
    name = "completion",
    description = {
      "Print a completion script for your shell.",
      "Add this line to ~/.bashrc: source <(${ROOT-COMMAND-NAME} completion bash)",
      "If the program is not on your PATH, write its absolute path there."
    })
public final class CompletionCommand implements Callable<Integer> {
  private static final String PROGRAM = "sealift";
  private static final String FUNCTION_HEADER = "function _complete_sealift() {\n";

  /**
   * Bash code that drops a leading {@code help}, so that {@code sealift help image} completes like
   * {@code sealift image}.
   */
  private static final String STRIP_HELP_SNIPPET =
      """
        if [ "${COMP_WORDS[1]}" = help ] && [ "$COMP_CWORD" -gt 1 ]; then
          COMP_WORDS=("${COMP_WORDS[0]}" "${COMP_WORDS[@]:2}")
          COMP_CWORD=$((COMP_CWORD - 1))
          COMP_LINE=${COMP_LINE/ help/}
        fi
      """;

  /** The shells that the completion script supports. */
  enum Shell {
    BASH,
    ZSH
  }

  // The field is never read; it only makes picocli reject other shells.
  @SuppressWarnings("UnusedVariable")
  @Parameters(paramLabel = "bash|zsh", description = "Your shell. The script is the same for both.")
  private Shell shell = Shell.BASH;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    // Enable file completion for String arguments too, because an import takes a file or a URL.
    String script =
        AutoComplete.bash(PROGRAM, spec.root().commandLine())
            .replace("compopt +o default", "compopt -o default");
    spec.commandLine()
        .getOut()
        .print(script.replace(FUNCTION_HEADER, FUNCTION_HEADER + STRIP_HELP_SNIPPET));
    spec.commandLine().getOut().flush();
    return ExitCode.DONE.value();
  }
}
