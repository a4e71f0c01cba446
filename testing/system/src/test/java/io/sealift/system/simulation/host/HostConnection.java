package io.sealift.system.simulation.host;

import io.sealift.client.RestFailure;
import io.sealift.client.follow.ImageFollowUpdater;
import io.sealift.client.follow.TemplateDiskCache;
import io.sealift.client.follow.TemplateSpec;
import io.sealift.client.site.KnownSitesCache;
import io.sealift.client.site.KnownSitesCache.CachedSites;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.view.HostApi;
import io.sealift.protocol.view.SiteImage;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.network.SiteCalls;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The requests of one pass. It replaces the command line's router and download, which need sockets
 * and threads. It reads whole disks, and writes them as raw files.
 */
final class HostConnection implements ImageFollowUpdater.Cluster {
  private final SimulatedCluster cluster;
  private final SimulatedHost host;
  private final TemplateDiskCache cache;
  private final AccessKey login;
  private final SiteCalls site;
  private Optional<SiteImageCatalog> catalog = Optional.empty();
  private Optional<IOException> failure = Optional.empty();

  HostConnection(
      SimulatedCluster cluster,
      SimulatedHost host,
      SimulatedProcess pass,
      TemplateDiskCache cache,
      AccessKey login) {
    this.cluster = cluster;
    this.host = host;
    this.cache = cache;
    this.login = login;
    this.site = new SiteCalls(cluster.network(), pass, pass.machine());
  }

  @Override
  public SiteImageCatalog catalog() throws IOException, InterruptedException {
    if (catalog.isEmpty() && failure.isEmpty()) {
      try {
        catalog = Optional.of(askWithRefresh());
      } catch (IOException e) {
        failure = Optional.of(e);
      }
    }
    return catalog.orElseThrow(failure::orElseThrow);
  }

  private SiteImageCatalog askWithRefresh() throws IOException, InterruptedException {
    try {
      return ask();
    } catch (IOException e) {
      // The coordinators may have a new signing key.
      host.knownSites =
          Optional.of(
              KnownSitesCache.merge(
                  host.knownSites, cluster.office().call(login, RegionApi.LIST_SITES)));
      return ask();
    }
  }

  private SiteImageCatalog ask() throws IOException, InterruptedException {
    CachedSites known = host.knownSites.orElseThrow(() -> new IOException("no site is known"));
    var saved =
        known.sites().stream()
            .filter(each -> each.region().equals(host.region()))
            .findFirst()
            .orElseThrow(() -> new IOException("the site is unknown"));
    var choice = new HostApi.ImageSelector(Optional.of(host.image()), Optional.empty());
    return SiteImageCatalog.verify(
        saved, known.session().accountId(), site.findImages(login, host.region(), choice));
  }

  @Override
  public List<TemplateSpec.DiskSize> sizes(ImageJson image) {
    return image.disks().stream()
        .map(disk -> new TemplateSpec.DiskSize(disk.sizeBytes(), disk.sizeBytes()))
        .toList();
  }

  @Override
  public List<Path> export(ImageJson image) throws IOException, InterruptedException {
    SiteImage siteImage = catalog().find(image.imageId().value());
    if (siteImage.refusal().isPresent()) {
      throw RestFailure.of(siteImage.refusal().get());
    }
    byte[] disk =
        site.readDisk(
            login, host.region(), image.disks().get(0).snapshotId(), siteImage.geometries().get(0));
    return List.of(Files.write(cache.disk(0), disk));
  }

  @Override
  public void report(HostReport report) throws IOException, InterruptedException {
    var _ = cluster.office().call(login, HostReportApi.REPORT_HOST, report);
  }
}
