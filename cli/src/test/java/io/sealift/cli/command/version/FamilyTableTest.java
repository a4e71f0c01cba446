package io.sealift.cli.command.version;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.terminal.Printout;
import io.sealift.protocol.StrictJson;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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

  private static List<String> printed(int columns, String... regions) {
    ObjectNode family = StrictJson.mapper().createObjectNode().put("name", "web");
    ObjectNode version = family.putArray("versions").addObject();
    version.put("version", 1).put("createdAt", Instant.EPOCH.toString()).put("label", COMMIT);
    for (String region : regions) {
      version.withArray("regions").addObject().put("region", region).put("state", "AVAILABLE");
    }
    Listing listing = new Listing();
    StringWriter out = new StringWriter();
    new CommandLine(listing).setOut(new PrintWriter(out));

    listing.printout.fitTo(() -> columns);

    new FamilyTable(List.of(family), Optional.empty()).print(listing.printout, Instant.EPOCH);

    return out.toString().lines().toList();
  }

  @Test
  void aScriptGetsTheWholeLabel() {
    assertThat(printed(Integer.MAX_VALUE, "north", "south").get(1)).endsWith("ok     " + COMMIT);
  }

  @Test
  void aLabelIsShortenedFirst() {
    List<String> lines = printed(60, "north", "south");

    assertThat(lines.get(0)).contains("north  south");
    assertThat(lines.get(1)).hasSize(60).contains("  0123456789").endsWith("…");
  }

  @Test
  void regionsThatDoNotFitAreSummedUp() {
    List<String> lines = printed(60, "eu-frankfurt", "eu-dublin", "ap-singapore");

    assertThat(lines.get(1)).hasSize(60).contains("3 of 3 ok");
  }

  @Test
  void aSingleRegionKeepsItsColumn() {
    assertThat(printed(20, "north").get(0)).contains("north");
  }
}
