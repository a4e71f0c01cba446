package io.sealift.cli.command.version;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.CliRun;
import io.sealift.cli.WithCoordinator;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.protocol.api.NameJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The table in terminals of several widths. */
class ImageVersionTableTest extends WithCoordinator {
  private static final String COMMIT = "0123456789abcdef0123456789abcdef01234567";

  @Command
  private static final class Listing {
    @Mixin private CommandOutput commandOutput = new CommandOutput();
  }

  @Override
  protected List<String> regions() {
    return List.of("north", "south", "eu-frankfurt", "ap-singapore");
  }

  /** Prints a version that is in the north, and in these regions. */
  private List<String> printed(int columns, String regions) throws IOException {
    imported("web");
    json("image copy web --to " + regions);
    proxy.alter(
        "GET /v1/names",
        list ->
            list.findParents("sizeBytes")
                .forEach(version -> ((ObjectNode) version).put("label", COMMIT)));
    NameJson named = decoded("image list", "/names/0", NameJson.class);
    Listing listing = new Listing();
    StringWriter out = new StringWriter();
    new CommandLine(listing).setOut(new PrintWriter(out));

    listing.commandOutput.fitTo(() -> columns);

    new ImageVersionTable(List.of(named), Optional.empty())
        .print(listing.commandOutput, named.versions().get(0).createdAt());

    return out.toString().lines().toList();
  }

  @Test
  void anOfflineRegionIsNamedOnceForAllItsVersions() {
    imported("web");
    json("image copy web --to south");
    proxy.alter(
        "GET /v1/names",
        answer -> {
          answer
              .findParents("imageId")
              .forEach(copy ->
                  ((ObjectNode) copy)
                      .put("state", "UNREACHABLE")
                      .put("reason", "region south is offline"));
          if (answer.at("/names/0/versions") instanceof ArrayNode versions) {
            versions.add(versions.get(0).<ObjectNode>deepCopy().put("version", 2));
          }
        });

    CliRun list = run("image list");

    assertThat(list.exitCode()).as(list.err()).isZero();
    assertThat(list.out().lines())
        .filteredOn(line -> line.contains("offline"))
        .containsExactly("region south is offline");
  }

  @Test
  void aVersionShowsTheLeastThatItAddedOrWhatItAddedInOneRegion() {
    imported("web");
    json("image copy web --to south");
    proxy.alter(
        "GET /v1/names",
        answer -> {
          if (answer.at("/names/0/versions/0/regions/0") instanceof ObjectNode north) {
            north.put("addedBytes", 2048);
          }
        });

    assertThat(run("image list").out()).contains("16.4 KiB  2.0 KiB");
    assertThat(run("image list --region south").out()).contains("16.4 KiB  16.4 KiB");
    assertThat(run("image show web --region south").out()).containsPattern("Added:? +16.4 KiB");
  }

  @Test
  void aScriptGetsTheWholeLabel() throws IOException {
    assertThat(printed(Integer.MAX_VALUE, "south").get(1)).endsWith("ok     " + COMMIT);
  }

  @Test
  void aLabelIsShortenedFirst() throws IOException {
    List<String> lines = printed(89, "south");

    assertThat(lines.get(0)).contains("north  south");
    assertThat(lines.get(1)).hasSize(89).contains("  0123456789").endsWith("…");
  }

  @Test
  void regionsThatDoNotFitAreSummedUp() throws IOException {
    List<String> lines = printed(79, "eu-frankfurt,ap-singapore");

    assertThat(lines.get(1)).hasSize(79).contains("3 of 3 ok");
  }

  @Test
  void aSingleRegionKeepsItsColumn() throws IOException {
    assertThat(printed(20, "north").get(0)).contains("north");
  }
}
