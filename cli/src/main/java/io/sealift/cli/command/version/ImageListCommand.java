package io.sealift.cli.command.version;

import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.RestFailure;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.site.SiteClient;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageApi.ImagesJson;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.ListFilter;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.VersionApi;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image list}: the table of versions and regions. */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List images: each version, and its state in each region.",
      "Images that others share with you follow your own, as OWNER/NAME.",
      "An administrator sees the images of all accounts.",
      "With --json, also each single image with its id."
    })
public final class ImageListCommand extends ClientCommand {
  /** The list of individual images in the {@code --json} output. */
  private record Images(List<Object> images, int total) {}

  /** One section of the list: the caller's images, or those shared with the caller. */
  private record Section(
      boolean isShared, List<NameJson> names, List<ImageJson> images, int total) {}

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "Only in this region.")
  private @Nullable String region;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "Only with this name: web, or OWNER/web.")
  private @Nullable String name;

  @Option(
      names = {"-s", "--search"},
      paramLabel = "TEXT",
      description = "Only with this text in the name, a label, an id or a tag.")
  private @Nullable String search;

  @Option(
      names = {"-l", "--limit"},
      paramLabel = "N",
      description = "At most this many names; all by default.")
  private @Nullable String limit;

  @Option(names = "--shared", description = "Only the images that other accounts share with you.")
  private boolean shared;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    // With --account, ask only the coordinator: a site lists just the images that this access key
    // may read.
    List<Section> sections =
        hints().account().isPresent()
            ? fetchSections(client, commandOutput.asJson())
            : siteRouter(client)
                .askHeadOfficeFirst(
                    Optional.ofNullable(region),
                    this::fetchSections,
                    () -> fetchSections(client, commandOutput.asJson()));
    List<Object> json = new ArrayList<>();
    List<NameJson> names = new ArrayList<>();
    for (Section section : sections) {
      for (NameJson imageName : section.names()) {
        if (matchesOwner(imageName.owner())) {
          String displayName = prefix(section.isShared(), imageName.owner()) + imageName.name();
          json.add(ApiJson.merged(imageName, Map.of("name", displayName)));
          names.add(imageName.withName(displayName));
        }
      }
    }
    if (commandOutput.asJson()) {
      commandOutput.result(images(sections), Map.of("names", applyLimit(json)));
    } else {
      new ImageVersionTable(applyLimit(names), Optional.ofNullable(region))
          .print(commandOutput, Instant.now());
      if (names.isEmpty() && name != null) {
        printNote(
            "no image is named \"%s\"%s"
                .formatted(
                    name,
                    ImageName.hasVersion(name)
                        ? "; leave out the version"
                        : "; another account's is OWNER/" + name));
      } else if (names.isEmpty() && search == null && !shared && isInteractive()) {
        printNote("this access key sees no images; each account has its own");
      }
    }
  }

  private List<Section> fetchSections(ApiClient client, boolean withImages)
      throws IOException, InterruptedException, CommandFailure {
    if (region != null) {
      // Check that the region exists, so that a typo gives an error instead of an empty list.
      RegionResolver.requireKnown(client, region);
    }
    List<Section> sections = new ArrayList<>();
    for (boolean isShared : sectionSharedFlags()) {
      ListFilter filter = filter(isShared);
      boolean seesAll = isShared && !shared && administratorAccount(client).isPresent();
      List<NameJson> names =
          client.call(VersionApi.LIST_NAMES, seesAll ? filter.allAccounts() : filter).names();
      if (withImages) {
        ImagesJson page =
            client.call(ImageApi.LIST_IMAGES, region == null ? filter : filter.region(region));
        sections.add(new Section(isShared, names, page.images(), page.total()));
      } else {
        sections.add(new Section(isShared, names, List.of(), 0));
      }
    }
    return sections;
  }

  private List<Section> fetchSections(SiteClient site) throws IOException, InterruptedException {
    if (limit != null && !limit.matches("[1-9][0-9]{0,8}")) {
      throw RestFailure.of(RefusedException.invalid("limit", "must be 1 or more").refusal());
    }
    Optional<String> bareName =
        Optional.ofNullable(name).map(argument -> argument.substring(argument.indexOf('/') + 1));
    SiteImageListing listing =
        new SiteImageListing(site.list(bareName), Optional.ofNullable(search));
    List<Section> sections = new ArrayList<>();
    for (boolean isShared : sectionSharedFlags()) {
      List<ImageJson> images = listing.images(isShared);
      sections.add(new Section(isShared, listing.names(isShared), images, images.size()));
    }
    return sections;
  }

  private Images images(List<Section> sections) {
    List<Object> json = new ArrayList<>();
    int total = 0;
    for (Section section : sections) {
      total += section.total();
      for (ImageJson image : section.images()) {
        if (matchesOwner(image.owner())) {
          String owner = prefix(section.isShared(), image.owner());
          json.add(ApiJson.merged(image, Map.of("name", owner + image.name())));
        }
      }
    }
    return new Images(applyLimit(json), owner().isEmpty() ? total : json.size());
  }

  /**
   * Returns an {@code isShared} flag for each section to list: false for the caller's images, true
   * for images shared with the caller.
   */
  private List<Boolean> sectionSharedFlags() {
    if (shared) {
      return List.of(true);
    }
    return name == null || owner().isPresent() ? List.of(false, true) : List.of(false);
  }

  private ListFilter filter(boolean isShared) {
    ListFilter filter = isShared ? ListFilter.NONE.shared() : ListFilter.NONE;
    filter = name == null ? filter : filter.name(name.substring(name.indexOf('/') + 1));
    filter = search == null ? filter : filter.search(search);
    return limit == null ? filter : filter.limit(limit);
  }

  /** Returns OWNER if the name argument has the form {@code OWNER/NAME}. */
  private Optional<String> owner() {
    return name == null || !name.contains("/")
        ? Optional.empty()
        : Optional.of(name.substring(0, name.indexOf('/')));
  }

  private boolean matchesOwner(AccountId account) {
    return owner().map(account.value()::equals).orElse(true);
  }

  /**
   * Returns {@code OWNER/} for a shared image, so that scripts cannot mistake it for one of the
   * caller's.
   */
  private static String prefix(boolean isShared, AccountId owner) {
    return isShared ? owner + "/" : "";
  }

  /** Applies {@code --limit}, which was validated when the lists were fetched. */
  private <T> List<T> applyLimit(List<T> items) {
    return limit == null ? items : items.stream().limit(Long.parseLong(limit)).toList();
  }
}
