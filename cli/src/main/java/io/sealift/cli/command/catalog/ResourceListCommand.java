package io.sealift.cli.command.catalog;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.JobsJson;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.ListFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** {@code list}: prints all objects of one kind, as a table or as the API's JSON. */
@Command(name = "list", aliases = "ls")
public final class ResourceListCommand extends ClientCommand {
  private static final String REGION = "region";
  private static final String STATE = "state";
  private static final String LIMIT = "limit";
  private static final String NAME = "name";
  private static final String VERSION = "version";

  /** The number of archived jobs that the API returns per page. */
  private static final int ARCHIVE_PAGE = 100;

  private final ListCommandDefinition<?, ?> listing;

  public ResourceListCommand(ListCommandDefinition<?, ?> listing) {
    this.listing = listing;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    Map<String, String> query = new TreeMap<>();
    for (ListCommandDefinition.Filter filter : listing.filters()) {
      String value =
          spec().commandLine().getParseResult().matchedOptionValue("--" + filter.name(), "");
      if (!value.isEmpty()) {
        query.put(filter.name(), filter.name().equals(STATE) ? constant(value) : value);
      }
    }
    String image = spec().commandLine().getParseResult().matchedPositionalValue(0, "");
    if (!image.isEmpty()) {
      ImageName parts =
          ImageName.parse(image)
              .filter(
                  name ->
                      name.account().isEmpty()
                          && name.digest().isEmpty()
                          && !image.endsWith(":latest"))
              .orElseThrow(
                  () -> CommandFailure.usage("NAME: must be a name or a version, as web or web:7"));
      query.put(NAME, parts.name());
      parts.version().ifPresent(number -> query.put(VERSION, number));
    }
    if (query.containsKey(VERSION)) {
      print(ListCommandDefinition.jobs(Integer.MAX_VALUE), client, new ListFilter(query));
    } else {
      print(listing, client, new ListFilter(query));
    }
  }

  /** Fetches a list. An older coordinator cannot merge the jobs of a version, and lists each. */
  private static <A> A fetch(
      ApiClient client, ApiRoute<ListFilter, A> route, ListFilter filter, boolean byVersion)
      throws IOException, InterruptedException, CommandFailure {
    try {
      return client.call(route, byVersion ? filter.with("byVersion", true) : filter);
    } catch (RestFailure e) {
      if (!e.isUnknownQuery()) {
        throw e;
      }
      if (filter.parameters().containsKey(NAME)) {
        throw CommandFailure.refused(
            "NAME: the head office cannot select jobs by name; upgrade it", e);
      }
      return client.call(route, filter);
    }
  }

  private void pointToHiddenJobs(List<JobJson> jobs, boolean hasName) {
    if (hasName) {
      note("for archived jobs: " + program().command("job list", "--state", "archived"));
    }
    jobs.stream()
        .filter(job -> job.group().isPresent())
        .findFirst()
        .ifPresent(
            job -> suggest("for the jobs of a version", "job list", ImageNames.version(job)));
  }

  private <A, T> void print(
      ListCommandDefinition<A, T> shown, ApiClient client, ListFilter selected)
      throws IOException, InterruptedException, CommandFailure {
    // Administrators see the jobs and operations of all accounts, with the account in the first
    // column. Archived jobs are an exception: they can be listed for only one account.
    boolean hasAccounts = List.of(JobApi.LIST_JOBS, JobApi.LIST_OPERATIONS).contains(shown.route());
    boolean isArchive = "ARCHIVED".equals(selected.parameters().get(STATE));
    Optional<AccountId> overseer =
        hasAccounts && !isArchive ? administratorAccount(client) : Optional.empty();
    ListFilter filter = overseer.isPresent() ? selected.allAccounts() : selected;
    Map<String, String> query = filter.parameters();
    boolean byVersion =
        shown.route().equals(JobApi.LIST_JOBS)
            && !printout.asJson()
            && !isArchive
            && !query.containsKey(VERSION);
    A answer = fetch(client, shown.route(), filter, byVersion);
    if (answer instanceof JobsJson first && isArchive) {
      // The archive rejects requests while it is busy. Use a longer retry timeout, so that the
      // pages fetched so far are not wasted.
      JobsJson all = withFurtherPages(client.withTimeout(JobWatcher.TIMEOUT), filter, first);
      answer = shown.route().answer().cast(all);
    }
    List<T> rows = shown.rows().apply(answer);
    if (rows.isEmpty() && query.containsKey(REGION)) {
      // Check that the region exists, so that a typo gives an error instead of an empty list.
      RegionResolver.requireKnown(client, query.get(REGION));
    }
    boolean hasOthers =
        overseer.isPresent()
            && rows.stream()
                .map(shown.columns().get(0).value())
                .anyMatch(account -> !account.equals(overseer.get()));
    int hidden = hasAccounts && !hasOthers ? 1 : 0;
    List<ListCommandDefinition.Column<T>> columns = shown.columns().stream().skip(hidden).toList();
    printout.result(answer);
    printout.table(
        columns.stream().map(ListCommandDefinition.Column::head).toList(),
        rows.stream()
            .map(row -> columns.stream().map(column -> column.text(row)).toList())
            .toList());
    if (answer instanceof JobsJson jobs) {
      jobs.notice().ifPresent(this::note);
      pointToHiddenJobs(jobs.jobs(), query.containsKey(NAME));
    }
  }

  /**
   * Fetches the remaining pages of archived jobs. The archive caps its page size regardless of the
   * limit.
   */
  private static JobsJson withFurtherPages(ApiClient client, ListFilter filter, JobsJson first)
      throws IOException, InterruptedException {
    String limit = filter.parameters().get(LIMIT);
    int wanted =
        limit == null ? first.total() : Math.min(first.total(), Integer.parseInt(limit.strip()));
    List<JobJson> jobs = new ArrayList<>(first.jobs());
    // The next offset is passed + newer. "passed" counts full pages, even if unreadable records
    // were omitted. "newer" counts jobs archived meanwhile, which push older jobs down the list.
    int passed = ARCHIVE_PAGE;
    int newer = 0;
    while (passed < wanted) {
      ListFilter next = limit == null ? filter : filter.limit(wanted - passed);
      JobsJson page = client.call(JobApi.LIST_JOBS, next.offset(passed + newer));
      int added = page.total() - first.total();
      if (added == newer) {
        jobs.addAll(page.jobs());
        passed += ARCHIVE_PAGE;
      }
      newer = added;
    }
    return wanted > ARCHIVE_PAGE ? new JobsJson(jobs, first.total(), first.notice()) : first;
  }

  private static String constant(String words) {
    return words.toUpperCase(Locale.ROOT).replace('-', '_').replace(' ', '_');
  }
}
