package io.sealift.benchmark;

import io.sealift.benchmark.measure.ResultGroup;
import io.sealift.benchmark.report.JsonReport;
import io.sealift.benchmark.report.Machine;
import io.sealift.benchmark.report.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The program {@code sealift bench}. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Compare the speed of Sealift with other programs on this machine. The exit code is 1"
            + " if a goal is missed, a case fails, or no goal was checked.")
public final class Bench implements Callable<Integer> {
  @Mixin private BenchOptions options = new BenchOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  private Bench() {}

  public static void main(String[] arguments) {
    // Other programs must not go on writing after an interrupted run.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
    System.exit(
        new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    Machine machine = Machine.here();
    out.println(machine.line());
    machine.versions().forEach((peer, version) -> out.println("  %s: %s".formatted(peer, version)));
    out.println();
    out.flush();
    BenchRun run =
        new BenchRun(
            options,
            line -> {
              err.println("sealift: " + line);
              err.flush();
            },
            group -> {
              out.println(TextTable.of(group));
              out.flush();
            });
    List<ResultGroup> groups = run.measure();
    if (options.json != null) {
      JsonReport.write(options.json, machine, groups);
    }

    out.println(ResultGroup.summary(groups));
    out.flush();
    return ResultGroup.isSuccess(groups) ? 0 : 1;
  }
}
