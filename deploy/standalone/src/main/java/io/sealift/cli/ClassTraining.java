package io.sealift.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.cli.client.ClientSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;

/**
 * Loads the classes that everyday commands need. The launcher has Java archive them, so that
 * commands start faster. The commands talk to a server in this process that knows one image.
 */
final class ClassTraining {
  private static final String ANSWER =
      """
      {"accountId":"a","role":"VIEWER","total":1,"regions":[{"region":"a","agents":1}],
       "jobs":[{"jobId":"j-1","state":"SUCCEEDED","createdAt":"2026-01-01T00:00:00Z",
         "targets":[{"region":"b","state":"AVAILABLE"}]}],
       "images":[{"imageId":"m-1","region":"a","name":"web","createdAt":"2026-01-01T00:00:00Z"}],
       "families":[{"name":"web","versions":[{"version":1,"createdAt":"2026-01-01T00:00:00Z",
                    "regions":[{"region":"a","state":"AVAILABLE"}]}]}],
       "jobId":"j-1","state":"SUCCEEDED","targets":[]}
      """;

  private static final List<String> COMMANDS =
      List.of("version", "image list", "image list --json", "job list", "job watch j-1", "status");

  private ClassTraining() {}

  /** Runs the commands, and fails when one of them fails. */
  public static void main(String[] arguments) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      Thread answers = new Thread(() -> answer(server), "answers");
      answers.setDaemon(true);
      answers.start();
      Map<String, String> environment =
          Map.of(
              ClientSettings.ENDPOINT,
              "http://127.0.0.1:" + server.getLocalPort(),
              ClientSettings.ACCESS_KEY_ID,
              "id",
              ClientSettings.ACCESS_KEY_SECRET,
              "secret");
      for (String command : COMMANDS) {
        String[] words = command.split(" ", -1);
        int exitCode =
            Sealift.programFor(environment, InputStream.nullInputStream(), words)
                .setOut(new PrintWriter(Writer.nullWriter()))
                .execute(words);
        if (exitCode != 0) {
          throw new IllegalStateException(command + " ended with exit code " + exitCode);
        }
      }
    }
  }

  private static void answer(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket connection = server.accept()) {
        BufferedReader requests =
            new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
        byte[] body = ANSWER.getBytes(UTF_8);
        String head = "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n".formatted(body.length);
        String line = requests.readLine();
        while (line != null) {
          if (line.isEmpty()) {
            connection.getOutputStream().write(head.getBytes(UTF_8));
            connection.getOutputStream().write(body);
          }
          line = requests.readLine();
        }
      } catch (IOException e) {
        // The connection or the server was closed. The command's exit code shows a failure.
      }
    }
  }
}
