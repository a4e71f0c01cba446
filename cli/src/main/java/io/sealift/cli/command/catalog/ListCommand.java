package io.sealift.cli.command.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.argument.Regions;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.Printout;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** {@code list}: all objects of one kind, as a table or as the API answers. */
@Command(name = "list", aliases = "ls")
public final class ListCommand extends ClientCommand {
  private static final String REGION = "region";
  private static final String STATE = "state";
  private static final String LIMIT = "limit";

  /** The records in a page of the archive. */
  private static final int ARCHIVE_PAGE = 100;

  private final Listing listing;

  /** Creates a command that prints this listing. */
  public ListCommand(Map<String, String> environment, Listing listing) {
    super(environment);
    this.listing = listing;
  }

  @Override
  protected ExitCode run(ApiClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    Map<String, String> query = new TreeMap<>();
    for (Listing.Filter filter : listing.filters()) {
      String value =
          spec().commandLine().getParseResult().matchedOptionValue("--" + filter.name(), "");
      if (!value.isEmpty()) {
        query.put(filter.name(), filter.name().equals(STATE) ? constant(value) : value);
      }
    }
    List<Listing.Column> columns = listing.columns();
    if (spec().commandLine().getParseResult().hasMatchedOption("--all-accounts")) {
      query.put("allAccounts", "true");
      columns = listing.columnsWithAccount();
    }
    JsonNode answer = client.get(listing.path(), query);
    if ("ARCHIVED".equals(query.get(STATE))) {
      // The archive refuses pages while other users read it. The pages so far must not be lost.
      addFurtherPages(client.withTimeout(JobWatcher.TIMEOUT), query, (ObjectNode) answer);
    }
    List<List<String>> rows = new ArrayList<>();
    for (JsonNode row : answer.path(listing.field())) {
      rows.add(columns.stream().map(column -> column.text().apply(row)).toList());
    }
    if (rows.isEmpty() && query.containsKey(REGION)) {
      // An empty list would hide a mistyped region.
      Regions.requireKnown(client, query.get(REGION));
    }
    printout.result(answer);
    printout.table(columns.stream().map(Listing.Column::head).toList(), rows);
    return ExitCode.DONE;
  }

  /** The archive answers with short pages, also if the limit is higher. */
  private void addFurtherPages(ApiClient client, Map<String, String> query, ObjectNode answer)
      throws IOException, InterruptedException {
    int total = answer.path("total").asInt();
    int wanted =
        query.containsKey(LIMIT)
            ? Math.min(total, Integer.parseInt(query.get(LIMIT).strip()))
            : total;
    ArrayNode jobs = answer.withArrayProperty(listing.field());
    Map<String, String> next = new TreeMap<>(query);
    // Offsets count records, also unreadable ones. Newly archived jobs move all others back.
    int passed = ARCHIVE_PAGE;
    int newer = 0;
    while (passed < wanted) {
      next.put("offset", Integer.toString(passed + newer));
      next.replace(LIMIT, Integer.toString(wanted - passed));
      JsonNode page = client.get(listing.path(), next);
      int added = page.path("total").asInt() - total;
      if (added == newer) {
        page.path(listing.field()).forEach(jobs::add);
        passed += ARCHIVE_PAGE;
      }
      newer = added;
    }
  }

  private static String constant(String words) {
    return words.toUpperCase(Locale.ROOT).replace('-', '_').replace(' ', '_');
  }
}
