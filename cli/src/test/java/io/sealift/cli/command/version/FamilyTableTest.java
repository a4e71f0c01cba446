package io.sealift.cli.command.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.api.FamilyJson;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The table in terminals of several widths. */
class FamilyTableTest {
  private static final String COMMIT = "0123456789abcdef0123456789abcdef01234567";

  @Command
  private static final class Listing {
    @Mixin private Printout printout = new Printout();
  }

  private static List<String> printed(int columns, String... regions) throws IOException {
    String copies =
        Stream.of(regions)
            .map(region -> "{'region':'" + region + "','state':'AVAILABLE','progress':100}")
            .collect(Collectors.joining(","));
    String json =
        """
        {'name':'web','owner':'alice','versionCount':1,'shares':[],'versions':[
          {'version':1,'label':'%s','state':'RELEASED','latest':false,'pinned':false,
           'createdAt':'1970-01-01T00:00:00Z','sizeBytes':0,'waitsFor':[],'needsUser':false,
           'rollbackObstacles':[],'regions':[%s]}]}
        """
            .formatted(COMMIT, copies);
    FamilyJson family =
        ApiJson.decode(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), FamilyJson.class);
    Listing listing = new Listing();
    StringWriter out = new StringWriter();
    new CommandLine(listing).setOut(new PrintWriter(out));

    listing.printout.fitTo(() -> columns);

    new FamilyTable(List.of(family), Optional.empty()).print(listing.printout, Instant.EPOCH);

    return out.toString().lines().toList();
  }

  @Test
  void aScriptGetsTheWholeLabel() throws IOException {
    assertThat(printed(Integer.MAX_VALUE, "north", "south").get(1)).endsWith("ok     " + COMMIT);
  }

  @Test
  void aLabelIsShortenedFirst() throws IOException {
    List<String> lines = printed(60, "north", "south");

    assertThat(lines.get(0)).contains("north  south");
    assertThat(lines.get(1)).hasSize(60).contains("  0123456789").endsWith("…");
  }

  @Test
  void regionsThatDoNotFitAreSummedUp() throws IOException {
    List<String> lines = printed(60, "eu-frankfurt", "eu-dublin", "ap-singapore");

    assertThat(lines.get(1)).hasSize(60).contains("3 of 3 ok");
  }

  @Test
  void aSingleRegionKeepsItsColumn() throws IOException {
    assertThat(printed(20, "north").get(0)).contains("north");
  }
}
