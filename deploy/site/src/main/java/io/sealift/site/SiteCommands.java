package io.sealift.site;

import io.sealift.cli.CommandGroup;
import io.sealift.site.backup.BackupCommand;
import io.sealift.site.backup.RestoreCommand;
import io.sealift.site.run.CoordinatorCommand;
import io.sealift.site.run.KafkaCommand;
import io.sealift.site.run.RegionAgentCommand;
import io.sealift.site.setup.InitCertificates;
import io.sealift.site.setup.InitKafka;
import io.sealift.site.setup.JoinCommand;
import io.sealift.site.setup.ServerInit;
import io.sealift.site.trial.DemoCommand;
import io.sealift.site.trial.UpCommand;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.Map;

/** The commands that set up, run and back up sites. */
record SiteCommands(Map<String, String> environment, InputStream input) {
  SiteCommands {
    environment = Map.copyOf(environment);
  }

  void addTo(CommandGroup program) {
    program.add("up", () -> new UpCommand(environment));
    program.add("demo", () -> new DemoCommand(environment, given -> Sealift.program(given, input)));
    program.add("server", this::server);
    program.add("join", () -> new JoinCommand(environment, input));
    program.add("init", SiteCommands::init);
    program.add("coordinator", () -> new CoordinatorCommand(environment));
    program.add("region-agent", () -> new RegionAgentCommand(environment));
    program.add("kafka", () -> new KafkaCommand(environment));
    program.add("backup", () -> new BackupCommand(environment, input));
    program.add("restore", () -> new RestoreCommand(environment, input));
  }

  private CommandGroup server() {
    CommandGroup server = new CommandGroup("server", "Set up the first site of a cluster.");
    server.add("init", () -> new ServerInit(environment));
    return server;
  }

  private static CommandGroup init() {
    CommandGroup init = new CommandGroup("init", "Create certificates and Kafka topics.");
    init.add("certificates", () -> new InitCertificates(InstantSource.system()));
    init.add("kafka", () -> new InitKafka());
    return init;
  }
}
