package io.sealift.cli.help;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/** Example command lines, shown at the end of {@code --help} and in the manual pages. */
final class CommandExamples {
  private static final String IMPORT = "image import web.qcow2 --region north";
  private static final String COPY = "image copy web --to south,west --wait";

  private static final String REPLICATE = "image replicate web --to south,west=prod --keep 3";

  /** The example command lines, by command name. The empty key is for the top-level help. */
  private static final Map<String, List<String>> EXAMPLES_BY_COMMAND =
      Map.ofEntries(
          Map.entry("", List.of("up", IMPORT, COPY)),
          Map.entry(
              "up", List.of("up", "up --dir /srv/sealift --regions berlin,tokyo --port 8080")),
          Map.entry("image", List.of(IMPORT, COPY, REPLICATE, "image list")),
          Map.entry(
              "image replicate",
              List.of(
                  REPLICATE,
                  "image replicate web --to all --optional ship",
                  "image replicate web --add shop-2 --remove shop-1",
                  "image replicate web --keep 2 --dry-run")),
          Map.entry("image release", List.of("image release web:8", "image release web:8 --force")),
          Map.entry("image rollback", List.of("image rollback web", "image rollback web:8")),
          Map.entry(
              "image delete", List.of("image delete web:5", "image delete web --all-versions")),
          Map.entry(
              "account key-create",
              List.of(
                  "account key-create images --allow pull --image web --region south",
                  "account key-create images --allow push --image web --region north",
                  "account key-create images --allow seed --image web --region shop-1",
                  "account key-create images --kafka producer --image web --region north,south")),
          Map.entry(
              "account quota",
              List.of(
                  "account quota ci 500G --region south", "account quota ci none --region south")),
          Map.entry(
              "image share", List.of("image share web partner", "image share web:7 partner,qa")),
          Map.entry(
              "image unshare", List.of("image unshare web partner", "image unshare alice/web")),
          Map.entry(
              "disk create",
              List.of(
                  "disk create web --region south --output vm1.qcow2",
                  "disk create web:8 -r south -o vm1.qcow2 --linked south.sock")),
          Map.entry("server init", List.of("server init --host north.example --region north")),
          Map.entry(
              "region set",
              List.of(
                  "region set shop-1,shop-2 --via eu-hub",
                  "region set south --max-rate 20MiB --during sun=off",
                  "region set north --max-send-rate 20Mbit",
                  "region set north --scrub-every 7d --scrub-rate 200M")),
          Map.entry("region add", List.of("region add south")),
          Map.entry(
              "join", List.of("join https://north.example:8080 --token TOKEN --store /srv/images")),
          Map.entry("key create", List.of("key create prod --region south")),
          Map.entry(
              "image import",
              List.of(
                  IMPORT,
                  IMPORT + " --label build-42 --sign ~/.ssh/id_ed25519 --wait",
                  "image import - --region north --name web <disk")),
          Map.entry(
              "image sign",
              List.of("image sign web:7 web.qcow2", "image sign web:7 web.qcow2 --sign new_key")),
          Map.entry(
              "image digest",
              List.of("image digest web.qcow2", "image digest system.raw --data-disk data.raw")),
          Map.entry("image copy", List.of(COPY, "image copy web --to south=prod --max-rate 50M")),
          Map.entry(
              "image export",
              List.of(
                  "image export web --region south --output web.qcow2",
                  "image export web --disk 0 --output /dev/vg0/web --force")),
          Map.entry(
              "image serve",
              List.of(
                  "image serve --region south --socket south.sock",
                  "image serve web --region south --socket web.sock --socket-group kvm")),
          Map.entry("image list", List.of("image list --region south")),
          Map.entry("image repair", List.of("image repair web --region south --from north")),
          Map.entry("job", List.of("job list", "job watch JOB", "job cancel JOB")),
          Map.entry("job limit", List.of("job limit JOB --max-rate 50M")),
          Map.entry(
              "login",
              List.of(
                  "login",
                  "login <host.login",
                  "login https://coordinator:8080 --ca ca.pem <administrator.env")),
          Map.entry("context", List.of("context list", "context use berlin")),
          Map.entry(
              "init certificates",
              List.of("init certificates --dir tls --regions north,south --brokers 1")),
          Map.entry(
              "backup",
              List.of(
                  "backup check --recovery-key recovery.key",
                  "backup create",
                  "backup new-key --recovery-key old.key >new.key")),
          Map.entry(
              "restore",
              List.of(
                  "restore head-office.backup --recovery-key recovery.key",
                  "restore /mnt/backups --recovery-key recovery.key")),
          Map.entry(
              "confirm-restore",
              List.of(
                  "confirm-restore", "confirm-restore --yes --enable region:shop,ACCESS_KEY_ID")),
          Map.entry("help", List.of("help image copy")));

  private CommandExamples() {}

  /** The examples of a command, without the program's name. */
  static List<String> of(CommandSpec command) {
    String name = command.qualifiedName();
    String program = command.root().name();
    return EXAMPLES_BY_COMMAND.getOrDefault(name.substring(program.length()).strip(), List.of());
  }
}
