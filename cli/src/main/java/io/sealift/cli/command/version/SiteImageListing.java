package io.sealift.cli.command.version;

import io.sealift.client.ImageNames;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.NameJson;
import io.sealift.protocol.api.VersionJson;
import io.sealift.protocol.api.VersionJson.VersionCopy;
import io.sealift.protocol.api.VersionJsonBuilder;
import io.sealift.protocol.api.VersionJsonVersionCopyBuilder;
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
record SiteImageListing(SiteImageCatalog catalog, Optional<String> search) {
  List<ImageJson> images(boolean isShared) {
    return entries(isShared).filter(this::matchesSearch).map(SiteImage::image).toList();
  }

  List<NameJson> names(boolean isShared) {
    return entries(isShared)
        .sorted(
            Comparator.comparingInt((SiteImage siteImage) -> siteImage.image().version())
                .reversed())
        .collect(
            Collectors.groupingBy(
                siteImage -> ImageNames.name(siteImage.image()), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .filter(versions -> versions.stream().anyMatch(this::matchesSearch))
        .map(SiteImageListing::toNameJson)
        .toList();
  }

  private Stream<SiteImage> entries(boolean isShared) {
    return catalog.images().stream()
        .filter(siteImage -> siteImage.image().owner().equals(catalog.account()) != isShared);
  }

  private boolean matchesSearch(SiteImage siteImage) {
    ImageJson image = siteImage.image();
    String query = search.orElse("").strip().toLowerCase(Locale.ROOT);
    List<String> texts = new ArrayList<>(List.of(image.name(), image.imageId().value()));
    image.ecsName().ifPresent(texts::add);
    if (query.contains(":")) {
      texts.add(ImageNames.version(image));
    }
    image.label().ifPresent(texts::add);
    image.tags().forEach((key, value) -> texts.add(key + "=" + value));
    if (query.contains("1-")) {
      image.digest().ifPresent(digest -> texts.add(digest.value()));
    }
    return texts.stream().anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(query));
  }

  private static NameJson toNameJson(List<SiteImage> versions) {
    ImageJson newest = versions.get(0).image();
    return new NameJson(
        newest.name(),
        newest.owner(),
        versions.stream()
            .filter(SiteImage::latest)
            .findFirst()
            .map(siteImage -> siteImage.image().version()),
        versions.size(),
        Optional.empty(),
        List.of(),
        versions.stream().map(SiteImageListing::toVersionJson).toList(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static VersionJson toVersionJson(SiteImage siteImage) {
    ImageJson image = siteImage.image();
    VersionCopy copy =
        VersionJsonVersionCopyBuilder.builder()
            .region(image.region())
            .state(image.status())
            .imageId(Optional.of(image.imageId()))
            .jobId(image.jobId())
            .progress(image.progress())
            .keyName(image.keyName())
            .reason(image.statusReason())
            .addedBytes(ImageJson.ImageDisk.totalAddedBytes(image.disks()))
            .storedBytes(
                Optional.of(
                    image.disks().stream().mapToLong(ImageJson.ImageDisk::storedBytes).sum()))
            .build();
    return VersionJsonBuilder.builder()
        .version(image.version())
        .digest(image.digest())
        .label(image.label())
        .importedFrom(image.importedFrom())
        .state(siteImage.state())
        .latest(siteImage.latest())
        .createdAt(image.createdAt())
        .sizeBytes(image.disks().stream().mapToLong(ImageJson.ImageDisk::sizeBytes).sum())
        .waitsFor(List.of())
        .rollbackObstacles(List.of())
        .regions(List.of(copy))
        .signatures(image.signatures())
        .build();
  }
}
