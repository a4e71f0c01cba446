package io.sealift.app;

import io.sealift.app.doctor.DoctorCommand;
import io.sealift.app.layout.KafkaIpVersion;
import io.sealift.app.restore.RestoreCommand;
import io.sealift.app.run.CoordinatorCommand;
import io.sealift.app.run.KafkaBrokerCommand;
import io.sealift.app.run.RegionAgentCommand;
import io.sealift.app.setup.InitCertificatesCommand;
import io.sealift.app.setup.InitKafkaCommand;
import io.sealift.app.setup.JoinCommand;
import io.sealift.app.setup.ServerInitCommand;
import io.sealift.app.trial.DemoCommand;
import io.sealift.app.trial.UpCommand;
import io.sealift.cli.CommandGroup;
import io.sealift.cli.CommandTree;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The program {@code sealift}. */
public final class Sealift {
  private Sealift() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] arguments) {

    KafkaIpVersion.apply(List.of(arguments));
    // Skip the slow password hashing for key stores, which TLS clients keep only in memory.
    System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
    Path home = Path.of(System.getProperty("user.home"));
    String tempDirectory = System.getProperty("sealift.private.tmpdir");
    if (tempDirectory != null) {
      // Register the directory first: deleteOnExit runs in reverse, so its files go before it.
      new File(tempDirectory).deleteOnExit();
    }
    // Unlike System.in, this stream can be interrupted while it waits for a pipe.
    InputStream input = new FileInputStream(FileDescriptor.in);
    System.exit(programFor(withHome(System.getenv(), home), input, arguments).execute(arguments));
  }

  /** Takes a missing HOME from the user's entry, because systemd and libvirt often set none. */
  static Map<String, String> withHome(Map<String, String> environment, Path home) {
    Map<String, String> result = new HashMap<>(environment);
    if (environment.getOrDefault("HOME", "").isBlank()
        && home.isAbsolute()
        && Files.isDirectory(home)) {
      result.put("HOME", home.toString());
    }
    return result;
  }

  /** Builds the picocli root command, with only the subcommands needed for these arguments. */
  public static CommandLine programFor(
      Map<String, String> environment, InputStream input, String... arguments) {
    return commands(environment, input).buildFor(arguments);
  }

  /** Creates the program with all its commands, for callers in this process. */
  public static CommandLine program(Map<String, String> environment, InputStream input) {
    return commands(environment, input).build();
  }

  private static CommandTree commands(Map<String, String> environment, InputStream input) {
    return new CommandTree(environment, input, program -> addSiteCommands(program, input));
  }

  /** Adds the commands that set up, run and restore sites. */
  private static void addSiteCommands(CommandGroup program, InputStream input) {
    program.add("up", UpCommand::new);
    program.add("demo", () -> new DemoCommand(environment -> program(environment, input)));
    program.add("server", Sealift::serverCommands);
    program.add("join", JoinCommand::new);
    program.add("init", Sealift::initCommands);
    program.add("coordinator", CoordinatorCommand::new);
    program.add("region-agent", RegionAgentCommand::new);
    program.add("kafka", KafkaBrokerCommand::new);

    program.add("doctor", DoctorCommand::new);
    program.add("restore", RestoreCommand::new);
  }

  private static CommandGroup serverCommands() {
    CommandGroup server = new CommandGroup("server", "Set up the first site of a cluster.");
    server.add("init", ServerInitCommand::new);
    return server;
  }

  private static CommandGroup initCommands() {
    CommandGroup init = new CommandGroup("init", "Create certificates and Kafka topics.");
    init.add("certificates", () -> new InitCertificatesCommand(InstantSource.system()));
    init.add("kafka", InitKafkaCommand::new);
    return init;
  }
}
