package io.sealift.client.follow;

import io.sealift.client.ClientStateFileCodec;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What a pattern of {@code image follow} remembers between two passes. It lies beside the rollback
 * guards' files, because it limits what a hostile head office can add to the host.
 *
 * @param names the images that count against the pattern's limit, also those that have left the
 *     site
 * @param skipped the last result for each matching image that has no cache directory
 */
public record PatternState(List<String> names, List<PatternState.Skipped> skipped) {
  /**
   * The last result for an image that the pattern has not taken.
   *
   * @param isUnfit true if the image can never be a template, which is no failure; false if the
   *     host has refused it
   */
  public record Skipped(LastFollowResult result, boolean isUnfit) {
    public String image() {
      return result.report().image();
    }
  }

  /**
   * Reads the state, which is empty if the file is missing or damaged.
   *
   * @throws IOException if a newer release has written the file
   */
  public static PatternState read(Path file) throws IOException {
    return ClientStateFileCodec.file(file, PatternState.class)
        .readUnlessDamaged()
        .orElse(new PatternState(List.of(), List.of()));
  }

  /** Replaces the file atomically. */
  public void write(Path file) throws IOException {
    Directories.createPrivate(Directories.parentOf(file));
    ClientStateFileCodec.file(file, PatternState.class).update(this);
  }
}
