package io.sealift.cli.command.catalog;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.AccountId;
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
  private static final int ARCHIVE_PAGE_SIZE = 100;

  private final ListCommandDefinition<?, ?> definition;

  public ResourceListCommand(ListCommandDefinition<?, ?> definition) {
    this.definition = definition;
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    Map<String, String> query = new TreeMap<>();
    for (ListCommandDefinition.Filter filter : definition.filters()) {
      String value =
          spec().commandLine().getParseResult().matchedOptionValue("--" + filter.name(), "");
      if (!value.isEmpty()) {
        query.put(filter.name(), filter.name().equals(STATE) ? toEnumName(value) : value);
      }
    }
    String image = spec().commandLine().getParseResult().matchedPositionalValue(0, "");
    if (!image.isEmpty()) {
      ImageName imageName =
          ImageName.parse(image)
              .filter(name ->
                  name.account().isEmpty() && name.digest().isEmpty() && !image.endsWith(":latest"))
              .orElseThrow(
                  () -> CommandFailure.usage("NAME: must be a name or a version, as web or web:7"));
      query.put(NAME, imageName.name());
      imageName.version().ifPresent(number -> query.put(VERSION, number));
    }
    if (query.containsKey(VERSION)) {
      print(ListCommandDefinition.jobs(Integer.MAX_VALUE), client, new ListFilter(query));
    } else {
      print(definition, client, new ListFilter(query));
    }
  }

  private void pointToHiddenJobs(List<JobJson> jobs, boolean hasName) {
    if (hasName) {
      printNote("for archived jobs: " + hints().command("job list", "--state", "archived"));
    }
    jobs.stream()
        .filter(job -> job.group().isPresent())
        .findFirst()
        .ifPresent(
            job -> suggest("for the jobs of a version", "job list", ImageNames.version(job)));
  }

  private <A, T> void print(
      ListCommandDefinition<A, T> definition, ApiClient client, ListFilter userFilter)
      throws IOException, InterruptedException, CommandFailure {
    // Administrators see the jobs and operations of all accounts, with the account in the first
    // column. Archived jobs are an exception: they can be listed for only one account.
    boolean hasAccounts =
        List.of(JobApi.LIST_JOBS, JobApi.LIST_OPERATIONS).contains(definition.route());
    boolean isArchive = "ARCHIVED".equals(userFilter.parameters().get(STATE));
    Optional<AccountId> administrator =
        hasAccounts && !isArchive ? administratorAccount(client) : Optional.empty();
    ListFilter filter = administrator.isPresent() ? userFilter.allAccounts() : userFilter;
    Map<String, String> query = filter.parameters();
    boolean byVersion =
        definition.route().equals(JobApi.LIST_JOBS)
            && !commandOutput.asJson()
            && !isArchive
            && !query.containsKey(VERSION);
    A response =
        client.call(definition.route(), byVersion ? filter.with("byVersion", true) : filter);
    if (response instanceof JobsJson firstPage && isArchive) {
      // The archive rejects requests while it is busy. Use a longer retry timeout, so that the
      // pages fetched so far are not wasted.
      JobsJson allJobs =
          fetchRemainingPages(client.withTimeout(ApiClient.JOB_TIMEOUT), filter, firstPage);
      response = definition.route().responseType().cast(allJobs);
    }
    List<T> rows = definition.rows().apply(response);
    if (rows.isEmpty() && query.containsKey(REGION)) {
      // Check that the region exists, so that a typo gives an error instead of an empty list.
      RegionResolver.requireKnown(client, query.get(REGION));
    }
    boolean hasOtherAccounts =
        administrator.isPresent()
            && rows.stream()
                .map(definition.columns().get(0).value())
                .anyMatch(account -> !account.equals(administrator.get()));
    int hiddenColumns = hasAccounts && !hasOtherAccounts ? 1 : 0;
    List<ListCommandDefinition.Column<T>> columns =
        definition.columns().stream().skip(hiddenColumns).toList();
    commandOutput.result(response);
    commandOutput.table(
        columns.stream().map(ListCommandDefinition.Column::header).toList(),
        rows.stream()
            .map(row -> columns.stream().map(column -> column.text(row)).toList())
            .toList());
    if (response instanceof JobsJson jobs) {
      jobs.notice().ifPresent(this::printNote);
      pointToHiddenJobs(jobs.jobs(), query.containsKey(NAME));
    }
  }

  /**
   * Fetches the remaining pages of archived jobs. The archive caps its page size regardless of the
   * limit.
   */
  private static JobsJson fetchRemainingPages(
      ApiClient client, ListFilter filter, JobsJson firstPage)
      throws IOException, InterruptedException {
    String limit = filter.parameters().get(LIMIT);
    int requestedCount =
        limit == null
            ? firstPage.total()
            : Math.min(firstPage.total(), Integer.parseInt(limit.strip()));
    List<JobJson> jobs = new ArrayList<>(firstPage.jobs());
    // The next offset is passed + newer. "passed" counts full pages, even if unreadable records
    // were omitted. "newer" counts jobs archived meanwhile, which push older jobs down the list.
    int offset = ARCHIVE_PAGE_SIZE;
    int newlyArchived = 0;
    while (offset < requestedCount) {
      ListFilter pageFilter = limit == null ? filter : filter.limit(requestedCount - offset);
      JobsJson page = client.call(JobApi.LIST_JOBS, pageFilter.offset(offset + newlyArchived));
      int added = page.total() - firstPage.total();
      if (added == newlyArchived) {
        jobs.addAll(page.jobs());
        offset += ARCHIVE_PAGE_SIZE;
      }
      newlyArchived = added;
    }
    return requestedCount > ARCHIVE_PAGE_SIZE
        ? new JobsJson(jobs, firstPage.total(), firstPage.notice())
        : firstPage;
  }

  private static String toEnumName(String text) {
    return text.toUpperCase(Locale.ROOT).replace('-', '_').replace(' ', '_');
  }
}
