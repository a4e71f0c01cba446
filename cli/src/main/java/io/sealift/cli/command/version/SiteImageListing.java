package io.sealift.cli.command.version;

import io.sealift.client.ImageNames;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.view.SiteImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the data for {@code image list} from one site's catalogue, for use without a coordinator.
 * It lacks replication rules, pins and running copies, which sites do not know.
 */
record SiteImageListing(SiteImageCatalog site, Optional<String> search) {
  List<ImageJson> images(boolean isShared) {
    return entries(isShared).filter(this::isFound).map(SiteImage::image).toList();
  }

  List<NameJson> names(boolean isShared) {
    return entries(isShared)
        .sorted(Comparator.comparing((SiteImage entry) -> entry.image().version()).reversed())
        .collect(
            Collectors.groupingBy(
                entry -> ImageNames.name(entry.image()), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(versions -> versions.stream().anyMatch(this::isFound))
        .map(SiteImageListing::named)
        .toList();
  }

  private Stream<SiteImage> entries(boolean isShared) {
    return site.images().stream()
        .filter(entry -> entry.image().owner().equals(site.account()) != isShared);
  }

  private boolean isFound(SiteImage entry) {
    ImageJson image = entry.image();
    String part = search.orElse("").strip().toLowerCase(Locale.ROOT);
    List<String> texts = new ArrayList<>(List.of(image.name(), image.imageId().value()));
    image.ecsName().ifPresent(texts::add);
    if (part.contains(":")) {
      texts.add(ImageNames.version(image));
    }
    image.label().ifPresent(texts::add);
    image.tags().forEach((key, value) -> texts.add(key + "=" + value));
    if (part.contains("1-")) {
      image.digest().ifPresent(own -> texts.add(own.value()));
    }
    return texts.stream().anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(part));
  }

  private static NameJson named(List<SiteImage> versions) {
    ImageJson newest = versions.get(0).image();
    return new NameJson(
        newest.name(),
        newest.owner(),
        versions.stream().filter(SiteImage::latest).findFirst().map(it -> it.image().version()),
        versions.size(),
        Optional.empty(),
        List.of(),
        versions.stream().map(SiteImageListing::version).toList(),
        Optional.empty());
  }

  private static VersionJson version(SiteImage entry) {
    ImageJson image = entry.image();
    VersionCopy copy =
        new VersionCopy(
            image.region(),
            image.status(),
            Optional.of(image.imageId()),
            image.jobId(),
            image.progress(),
            image.keyName(),
            image.statusReason(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(image.disks().stream().mapToLong(ImageJson.ImageDisk::storedBytes).sum()));
    return new VersionJson(
        image.version(),
        image.digest(),
        image.label(),
        image.importedFrom(),
        entry.state(),
        entry.latest(),
        false,
        image.createdAt(),
        image.disks().stream().mapToLong(ImageJson.ImageDisk::sizeBytes).sum(),
        Optional.empty(),
        List.of(),
        false,
        List.of(),
        List.of(copy),
        image.signatures(),
        Optional.empty());
  }
}
