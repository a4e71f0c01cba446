package io.sealift.client.download;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ServerSocketFactory;

/**
 * A web server on bare sockets, so that it can cut and lie. It is also a proxy, see {@link
 * #proxyTo}.
 */
public final class WebServer implements AutoCloseable {
  /** The head of a request. The names of its headers are in lower case. */
  public record Request(String method, String target, Map<String, String> headers) {
    public String header(String name) {
      return headers.getOrDefault(name, "");
    }
  }

  /** Answers one request. The connection ends afterwards. */
  public interface Answer {
    void send(Request request, Socket client) throws IOException;
  }

  public final List<Request> seen = new CopyOnWriteArrayList<>();
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Deque<Answer> answers = new ArrayDeque<>();

  public WebServer() {
    this(ServerSocketFactory.getDefault());
  }

  public WebServer(ServerSocketFactory sockets) {
    try {
      listener = sockets.createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    threads.execute(this::accept);
  }

  /** Gives these answers in order, and repeats the last one. */
  public synchronized void answer(Answer... next) {
    answers.clear();
    answers.addAll(List.of(next));
  }

  public int port() {
    return listener.getLocalPort();
  }

  public String url(String path) {
    return "http://127.0.0.1:" + port() + path;
  }

  /** One header of all requests so far. */
  public List<String> headers(String name) {
    return seen.stream().map(request -> request.header(name)).toList();
  }

  /** A head of a status and headers, and then the body as it is. */
  public static Answer raw(String head, byte[] body) {
    return (request, client) -> {
      client
          .getOutputStream()
          .write(
              "HTTP/1.1 %s\nConnection: close\n\n"
                  .formatted(head)
                  .replace("\n", "\r\n")
                  .getBytes(StandardCharsets.UTF_8));
      client.getOutputStream().write(body);
    };
  }

  public static Answer empty(String head) {
    return raw(head + "\nContent-Length: 0", new byte[0]);
  }

  public static Answer redirect(String location) {
    return empty("302 Found\nLocation: " + location);
  }

  /** An honest file with ranges. */
  public static Answer file(byte[] content) {
    return cut(content, content.length);
  }

  /** The same, but the connection ends at this position of the file. */
  public static Answer cut(byte[] content, int end) {
    String tag = "\"%d\"".formatted(Arrays.hashCode(content));
    return (request, client) -> {
      boolean isRange =
          !request.header("range").isEmpty()
              && List.of("", tag).contains(request.header("if-range"));
      int start = isRange ? Integer.parseInt(request.header("range").replaceAll("\\D", "")) : 0;
      String status =
          isRange
              ? "206 Partial\nContent-Range: bytes %d-%d/%d"
                  .formatted(start, content.length - 1, content.length)
              : "200 OK";
      raw(
              "%s\nETag: %s\nContent-Length: %d".formatted(status, tag, content.length - start),
              Arrays.copyOfRange(content, start, end))
          .send(request, client);
    };
  }

  /** Keeps the connection open after the answer, until the client closes it. */
  public static Answer stalling(Answer start) {
    return (request, client) -> {
      start.send(request, client);
      client.getInputStream().readAllBytes();
    };
  }

  /** A proxy that leads every host to this port, and requires these credentials. */
  public Answer proxyTo(int port, String credentials) {
    return (request, client) -> {
      if (!request.header("proxy-authorization").equals(basic(credentials))) {
        empty("407 Who\nProxy-Authenticate: Basic realm=\"proxy\"").send(request, client);
        return;
      }
      try (Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
        if (request.method().equals("CONNECT")) {
          client
              .getOutputStream()
              .write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        } else {
          StringBuilder head =
              new StringBuilder("%s %s HTTP/1.1\r\n".formatted(request.method(), request.target()));
          request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
          server.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
        }
        Future<Long> _ =
            threads.submit(() -> client.getInputStream().transferTo(server.getOutputStream()));
        server.getInputStream().transferTo(client.getOutputStream());
      }
    };
  }

  public static String basic(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> serve(client));
      }
    } catch (IOException | RejectedExecutionException e) {
      // Closed.
    }
  }

  private void serve(Socket client) {
    try (client) {
      String[] first = line(client).split(" ", -1);
      Map<String, String> headers = new HashMap<>();
      for (String line = line(client); !line.isEmpty(); line = line(client)) {
        String[] header = line.split(": ", 2);
        headers.put(header[0].toLowerCase(Locale.ROOT), header[1]);
      }
      Request request = new Request(first[0], first[1], headers);
      seen.add(request);
      next().send(request, client);
    } catch (IOException e) {
      // The client has gone.
    }
  }

  private synchronized Answer next() {
    return answers.size() > 1 ? answers.remove() : answers.element();
  }

  private static String line(Socket client) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = 0; next != '\n'; line.append((char) next)) {
      next = client.getInputStream().read();
      if (next < 0) {
        throw new EOFException();
      }
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
