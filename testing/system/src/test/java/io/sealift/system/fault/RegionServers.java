package io.sealift.system.fault;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.testing.S3Server;
import io.sealift.agent.testing.VaultServer;
import io.sealift.app.layout.Role;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import software.amazon.awssdk.services.s3.S3Client;

/** The S3 server and the Vault of region b, whose three agents share no directory. */
record RegionServers(S3Server s3, VaultServer vault) {
  static final String REGION = "b";

  /** A step that waits for a server. */
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  static void await(Step step) throws IOException {
    try {
      step.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Replaces the shared directories in the settings of an agent. */
  void configure(Path file, Path own) throws IOException, InterruptedException {
    Properties settings = Role.read(file);
    settings.setProperty("agent.store-directory", own.resolve("store").toString());
    settings.setProperty("agent.key-ring-directory", own.resolve("keyring").toString());
    settings.putAll(s3.settings(REGION));
    settings.putAll(vault.settings(REGION));
    try (Writer writer = Files.newBufferedWriter(file)) {
      settings.store(writer, null);
    }
  }

  /** The snapshots that have any object in the bucket, and the names of unfinished uploads. */
  Set<String> contents() {
    String folder = REGION + "/snapshots/";
    try (S3Client client = s3.client()) {
      Set<String> found = new TreeSet<>();
      client
          .listObjectsV2Paginator(list -> list.bucket(S3Server.BUCKET).prefix(folder))
          .contents()
          .forEach(
              object -> found.add(object.key().substring(folder.length()).replaceFirst("/.*", "")));
      client
          .listMultipartUploads(list -> list.bucket(S3Server.BUCKET))
          .uploads()
          .forEach(upload -> found.add(upload.key()));
      return found;
    } catch (StoreException e) {
      throw new IllegalStateException(e);
    }
  }
}
