package io.sealift.coordinator.rules;

import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Importer;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.RefusedException;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The versions that an access key has imported, and the holds that it has added. When the key is
 * rotated, the new key inherits the holds. A key that is disabled without a replacement may be
 * stolen, so its versions are marked as untrusted, and no longer cause retention to delete older
 * versions.
 */
public record AccessKeyImportsAndHolds(ClusterState state, AccountId account, String accessKeyId) {
  /** Returns the versions that the key has imported, by name and number. */
  public Stream<Version> versions() {
    return state.all(Version.class, Version.KIND + account + "/").stream()
        .filter(
            version ->
                version.importer().map(Importer::accessKeyId).equals(Optional.of(accessKeyId)))
        .sorted(Comparator.comparing(Version::id));
  }

  /**
   * Returns the records that change with the access key. Enabling it marks its imported versions as
   * trusted. Disabling it passes its holds to the successor key or, without one, marks its versions
   * as untrusted.
   */
  Stream<? extends Entity> after(ChangeAccessKey request) {
    return switch (request.change()) {
      case ENABLE -> changed(version -> version.withTrust(true));
      case DISABLE ->
          request.successor().isPresent()
              ? holdsFor(request.successor().get())
              : distrustedVersions();
      case DELETE -> Stream.empty();
    };
  }

  /**
   * Returns the versions that this access key has imported, marked as untrusted because the key may
   * be stolen. Omits versions that are already marked.
   */
  public Stream<Version> distrustedVersions() {
    return changed(AccessKeyImportsAndHolds::distrusted);
  }

  private Stream<Version> changed(UnaryOperator<Version> change) {
    return versions()
        .flatMap(
            version -> Stream.of(change.apply(version)).filter(Predicate.not(version::equals)));
  }

  /**
   * Marks a version as untrusted, and drops the checksum of its imported file. An import skips a
   * file if a version already has its checksum, so a thief could have recorded a real file's
   * checksum to pass off other content as that file.
   */
  private static Version distrusted(Version version) {
    return version
        .withTrust(false)
        .withImportedFrom(
            version
                .importedFrom()
                .map(file -> new ImportedFrom(file.address(), Optional.empty(), file.readAs())));
  }

  private Stream<Hold> holdsFor(String successor) {
    if (successor.equals(accessKeyId)
        || !state.accessKeys().ownerOf(successor).equals(Optional.of(account))) {
      throw RefusedException.invalid("successor", "must be another access key of the account");
    }
    return state
        .counts()
        .heldImages(account)
        .flatMap(image -> Hold.on(state, image).stream())
        .filter(hold -> hold.accessKeys().contains(accessKeyId))
        .map(
            hold ->
                hold.withAccessKeys(
                    Stream.concat(hold.accessKeys().stream(), Stream.of(successor))
                        .distinct()
                        .toList()));
  }
}
