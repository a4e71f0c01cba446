package io.sealift.benchmark.report;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.benchmark.measure.Group;
import io.sealift.benchmark.measure.Outcome;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.measure.Series;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Writes a whole run as JSON. */
public final class JsonReport {
  private JsonReport() {}

  public static void write(Path file, Machine machine, List<Group> groups) throws IOException {
    ObjectNode report = StrictJson.mapper().createObjectNode();
    ObjectNode facts = report.putObject("machine");
    machine.facts().forEach(facts::put);
    ObjectNode versions = report.putObject("versions");
    machine.versions().forEach(versions::put);
    ArrayNode list = report.putArray("groups");
    groups.forEach(group -> add(list.addObject(), group));
    Files.write(
        file, StrictJson.mapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(report));
  }

  private static void add(ObjectNode node, Group group) {
    node.put("title", group.title());
    ArrayNode cases = node.putArray("cases");
    for (Outcome outcome : group.outcomes()) {
      ObjectNode entry = cases.addObject().put("name", outcome.name());
      if (outcome instanceof Series series) {
        add(entry, series);
      } else if (outcome instanceof Outcome.Value value) {
        entry.put("value", value.value()).put("unit", value.unit());
      } else if (outcome instanceof Outcome.NotMeasured left) {
        entry.put("notMeasured", left.reason());
      }
    }
    ArrayNode ratios = node.putArray("ratios");
    for (Requirement.Judgement judgement : group.judgements()) {
      ObjectNode entry = ratios.addObject().put("product", judgement.requirement().product());
      if (judgement.requirement() instanceof Requirement.Speed wanted) {
        entry.put("peer", wanted.peer()).put("least", wanted.least());

      } else if (judgement.requirement() instanceof Requirement.Sent wanted) {
        entry.put("most", wanted.most());
      } else if (judgement.requirement() instanceof Requirement.Limit wanted) {
        entry.put(wanted.isMost() ? "most" : "least", wanted.limit());
      }
      entry.put("ratio", judgement.ratio()).put("met", judgement.met());
    }
  }

  private static void add(ObjectNode entry, Series series) {
    entry.put("bytes", series.bytes());
    entry.put("bytesPerSecond", series.rate());
    entry.put("medianSeconds", series.median());
    entry.put("cpuSeconds", series.cpuSeconds());
    ArrayNode samples = entry.putArray("samples");
    series
        .samples()
        .forEach(
            sample ->
                samples
                    .addObject()
                    .put("seconds", sample.seconds())
                    .put("cpuSeconds", sample.cpuSeconds())
                    .put("sentBytes", sample.sentBytes()));
  }
}
