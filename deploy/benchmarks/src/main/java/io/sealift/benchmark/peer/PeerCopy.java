package io.sealift.benchmark.peer;

import io.sealift.benchmark.image.TestImage;
import io.sealift.benchmark.measure.Case;
import io.sealift.benchmark.measure.Sample;
import io.sealift.benchmark.measure.Stopwatch;
import io.sealift.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * A copy by another program. The time ends when the copy is synced, because Sealift syncs its
 * copies, too. In a memory file system, this takes no time.
 */
public final class PeerCopy implements Case {
  private final Peer peer;
  private final TestImage image;
  private final PeerCommands commands;
  private boolean isFirst = true;

  /** Creates a separate folder for the program in the directory. */
  public PeerCopy(Peer peer, TestImage image, Path directory) throws IOException {
    this.peer = peer;
    this.image = image;
    Path own = Files.createDirectories(directory.resolve(peer.name().toLowerCase(Locale.ROOT)));
    this.commands = new PeerCommands(image.file().toAbsolutePath(), own);
  }

  /**
   * No warm-up: the program is started again in each round, and the median ignores a slow first
   * run.
   */
  @Override
  public int warmUps() {
    return 0;
  }

  @Override
  public int interval() {
    return peer.interval();
  }

  @Override
  public String name() {
    return peer.label();
  }

  @Override
  public Sample run() throws IOException, InterruptedException {
    commands.prepare(peer, isFirst);
    isFirst = false;
    Path output = commands.output();
    Stopwatch watch = Stopwatch.start();
    commands.copy(peer);
    Directories.syncAll(output);
    Sample sample = watch.stop();
    if (Files.isRegularFile(output) && Files.size(output) < image.sizeBytes()) {
      throw new IOException("the copy is shorter than the image");
    }
    Directories.delete(output);
    return sample;
  }

  @Override
  public void close() throws IOException {
    Directories.delete(commands.directory());
  }
}
