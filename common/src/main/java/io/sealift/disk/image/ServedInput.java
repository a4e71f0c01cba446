package io.sealift.disk.image;

import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one untrusted client read a file or device through a private Unix socket. It speaks the
 * smallest form of NBD: the "oldstyle" greeting, and reads. Any other request or an error ends the
 * connection. Zeros fill the last sector. It has a thread of its own, and any thread may close it.
 */
final class ServedInput implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(ServedInput.class);

  static final int GREETING_BYTES = 152;
  static final int REQUEST_BYTES = 28;
  static final int REQUEST_MAGIC = 0x25609513;

  private static final long NBD_MAGIC = 0x4e42444d41474943L;
  private static final long OLDSTYLE_MAGIC = 0x00420281861253L;
  private static final int REPLY_MAGIC = 0x67446698;
  private static final int READ_ONLY_FLAGS = 3;
  private static final int READ = 0;
  private static final int SECTOR_BYTES = 512;

  /** The path of a socket has at most about 100 bytes. */
  private static final int MAX_PARENT_BYTES = 60;

  private final FileChannel file;
  private final ServerSocketChannel listener;
  private final Path directory;
  private final Thread thread = new Thread(this::run, "conversion-input");

  private ServedInput(FileChannel file, ServerSocketChannel listener, Path directory) {
    this.file = file;
    this.listener = listener;
    this.directory = directory;
  }

  /** Opens the file and waits for the client in the background. */
  static ServedInput start(Path input) throws IOException {
    Path parent = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
    if (parent.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PARENT_BYTES) {
      parent = Path.of("/tmp");
    }
    FileChannel file = FileChannel.open(input);
    try {
      Path directory = Files.createTempDirectory(parent, "sealift-");
      return new ServedInput(file, ServerSocketChannel.open(StandardProtocolFamily.UNIX), directory)
          .listen();
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  private ServedInput listen() throws IOException {
    try {
      listener.bind(UnixDomainSocketAddress.of(socket()));
    } catch (IOException e) {
      close();
      throw e;
    }
    thread.setDaemon(true);
    thread.start();
    return this;
  }

  /** The socket. It is deleted when the client has connected, so a later crash leaves nothing. */
  Path socket() {
    return directory.resolve("nbd");
  }

  private void run() {
    try (SocketChannel client = listener.accept()) {
      stopListening();
      serve(client);
    } catch (IOException e) {
      // The client reports the failed read.
      LOGGER.atDebug().setCause(e).log("the input of a conversion is no longer served");
    }
  }

  private void serve(SocketChannel client) throws IOException {
    long fileBytes = file.size();
    long servedBytes = fileBytes + Math.floorMod(-fileBytes, SECTOR_BYTES);
    ByteBuffer greeting = ByteBuffer.allocate(GREETING_BYTES);
    greeting
        .putLong(NBD_MAGIC)
        .putLong(OLDSTYLE_MAGIC)
        .putLong(servedBytes)
        .putInt(READ_ONLY_FLAGS);
    send(client, greeting.clear());
    ByteBuffer message = ByteBuffer.allocate(REQUEST_BYTES);
    while (receive(client, message)
        && message.getInt() == REQUEST_MAGIC
        && message.getInt() == READ) {
      long cookie = message.getLong();
      long position = message.getLong();
      int length = message.getInt();
      if (position < 0 || length < 0 || position > servedBytes - length) {
        return;
      }
      send(client, message.clear().putInt(REPLY_MAGIC).putInt(0).putLong(cookie).flip());
      long end = position + length;
      long dataEnd = Math.min(end, fileBytes);
      while (position < dataEnd) {
        long sent = file.transferTo(position, dataEnd - position, client);
        if (sent == 0) {
          throw new EOFException("the file became shorter");
        }
        position += sent;
      }
      send(client, ByteBuffer.allocate((int) (end - position)));
    }
  }

  private static boolean receive(SocketChannel client, ByteBuffer message) throws IOException {
    message.clear();
    while (message.hasRemaining()) {
      if (client.read(message) < 0) {
        return false;
      }
    }
    message.flip();
    return true;
  }

  private static void send(SocketChannel client, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      client.write(bytes);
    }
  }

  private synchronized void stopListening() throws IOException {
    listener.close();
    Files.deleteIfExists(socket());
    Files.deleteIfExists(directory);
  }

  @Override
  public void close() throws IOException {
    thread.interrupt();
    try (file) {
      stopListening();
    }
  }
}
