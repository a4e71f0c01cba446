package io.sealift.cli.terminal;

import io.sealift.model.ShortList;
import io.sealift.protocol.api.Consequence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the coordinator's list of consequences, which the command line never computes itself. */
public final class ConsequenceFormatter {
  private ConsequenceFormatter() {}

  /** Returns a line for each consequence, but only the first few of each kind. */
  public static List<String> lines(List<Consequence> consequences, CommandHintFormatter hints) {
    return consequences.stream()
        .collect(
            Collectors.groupingBy(
                entry -> entry.kind().name(),
                LinkedHashMap::new,
                Collectors.mapping(
                    entry -> hints.appendRemedy(entry.text(), entry.remedy()),
                    Collectors.toList())))
        .values()
        .stream()
        .flatMap(lines -> ShortList.lines(lines).stream())
        .toList();
  }
}
