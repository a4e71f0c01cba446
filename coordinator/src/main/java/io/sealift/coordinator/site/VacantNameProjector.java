package io.sealift.coordinator.site;

import io.sealift.coordinator.site.UnsignedViewPage.VisibleVacantName;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.NameDeletions;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.view.DecisionSequenceNumber;
import io.sealift.protocol.view.VacantName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Computes the {@link VacantName} entries of one name in one region's view. A region that has never
 * had a withdrawn or deleted image of the name gets none, and so does not learn the name.
 */
record VacantNameProjector(ClusterState state, ImageNameRecord record, RegionId region) {
  /** Returns the entries for all accounts to which the region offers no version of the name. */
  List<VisibleVacantName> entries() {
    if (!deletions().regions().contains(region)
        && withdrawnImages()
            .noneMatch(image -> image.region().equals(region) && image.isFinished())) {
      return List.of();
    }
    Set<AccountId> currentReaders = new TreeSet<>(Set.of(record.id().account()));
    Stream.concat(
            Share.under(state, Share.Subject.of(record.id())).stream(),
            withdrawnImages().flatMap(image -> state.shares().of(image).stream()))
        .forEach(share -> currentReaders.add(share.account()));
    Set<AccountId> readers = new TreeSet<>(currentReaders);
    deletions().readers().forEach(reader -> readers.add(reader.account()));

    Map<VacantName, List<AccountId>> readersByEntry = new LinkedHashMap<>();
    for (AccountId reader : readers) {
      if (new ImageVersions(state, record.id(), reader).latestIn(region).isEmpty()) {
        VacantName entry =
            entryUpTo(
                currentReaders.contains(reader)
                    ? Integer.MAX_VALUE
                    : deletions().visibleUpTo(reader));
        if (!entry.withdrawn().isEmpty() || !entry.deleted().isEmpty()) {
          readersByEntry.computeIfAbsent(entry, _ -> new ArrayList<>()).add(reader);
        }
      }
    }
    return readersByEntry.entrySet().stream()
        .map(entry -> new VisibleVacantName(entry.getKey(), entry.getValue()))
        .toList();
  }

  private VacantName entryUpTo(int highestNumber) {
    return new VacantName(
        record.id().account(),
        record.id().name(),
        new DecisionSequenceNumber(
            JournalRevision.journalEpoch(state),
            record.decided().orElse(ImageNameRecord.DecisionCounter.NOTHING).sequence()),
        withdrawnNumbers().filter(number -> number <= highestNumber).toList(),
        deletions().numbers().stream()
            .filter(number -> number <= highestNumber)
            // A rebuild can find a deleted version again.
            .filter(number -> imagesOf(number).noneMatch(Image::isFinished))
            .toList());
  }

  private NameDeletions deletions() {
    return record.deletions().orElse(NameDeletions.NONE);
  }

  private Stream<Integer> withdrawnNumbers() {
    return record.withdrawn().stream().map(ImageNameRecord.WithdrawnBuild::number).distinct();
  }

  private Stream<Image> withdrawnImages() {
    return withdrawnNumbers().flatMap(this::imagesOf);
  }

  private Stream<Image> imagesOf(int number) {
    return state.names().images(record.id().version(number)).stream();
  }
}
