package io.sealift.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.client.ClientSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.runtime.file.Directories;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TlsCertificate;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;

/**
 * The training run for class data sharing (CDS): it runs everyday commands, so that the JVM can
 * archive the classes they load and later start faster. The commands talk to a fake coordinator and
 * a fake agent in this process. The fake agent refuses every transfer after the TLS handshake.
 */
final class ClassTraining {

  private static final String REFUSAL = "only training";

  private static final List<String> COMMANDS =
      List.of("version", "image list", "image list --json", "job list", "job watch j-1", "status");

  /**
   * Matches the class files that the training loads explicitly. Real commands need them in the
   * JVM's class data sharing archive, but the training's commands do not reach them.
   */
  private static final String EXTRA_CLASS_PATTERN =
      "io/sealift/(model|protocol/(api|view)|security/cipher|blocks/\\w+|net/http|client/(disk|site|transfer))/[\\w$]+\\.class";

  private ClassTraining() {}

  /**
   * Runs the commands, and fails when one of them has an unexpected outcome.
   *
   * @throws IllegalStateException if a command ends unexpectedly
   * @throws ClassNotFoundException if a class of Sealift's jars cannot be loaded
   * @throws GeneralSecurityException if TLS cannot be set up for the sample agent
   */
  public static void main(String[] arguments)
      throws IOException, GeneralSecurityException, ClassNotFoundException {
    try (ServerSocket coordinator =
        serve(
            ServerSocketFactory.getDefault(),
            "200 OK",
            new FakeCoordinatorResponses("127.0.0.1:1", "")::responseTo)) {
      COMMANDS.forEach(command -> run(environmentFor(coordinator), "", command));
    }
    Path directory = Files.createTempDirectory("sealift-training");
    try {
      runTransferCommands(directory);
    } finally {
      Directories.delete(directory);
    }
    TextSigner signer = new TextSigner(List.of(new byte[1]));
    var _ = TextVerifier.of(signer.verifier().encoded()).verifies("", "", signer.sign("", ""));
    AeadEngine.best().create(new byte[AeadCipher.KEY_LENGTH]).close();
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (jar.matches(".*sealift-[^/]*\\.jar")) {
        loadExtraClasses(jar);
      }
    }
  }

  private static void runTransferCommands(Path directory)
      throws IOException, GeneralSecurityException {
    run(Map.of(), "", "init certificates --regions a --brokers 1 --dir", directory);
    Path roleDirectory = directory.resolve(Principals.COORDINATOR);
    TlsCertificate certificate =
        new CertificateFiles(roleDirectory.resolve("tls.pem"), roleDirectory.resolve("tls.key"))
            .load(Instant.now());
    SSLContext tls = SSLContext.getInstance("TLSv1.3");
    tls.init(certificate.keyManagers().getKeyManagers(), null, null);
    try (ServerSocket agent =
            serve(tls.getServerSocketFactory(), "403 Forbidden", requestLine -> REFUSAL);
        ServerSocket coordinator =
            serve(
                ServerSocketFactory.getDefault(),
                "200 OK",
                new FakeCoordinatorResponses(
                        "127.0.0.1:" + agent.getLocalPort(),
                        LeafCertificateChecker.sha256(certificate.certificate()))
                    ::responseTo)) {
      Path disk = Files.writeString(directory.resolve("disk.raw"), "x".repeat(4096));
      run(environmentFor(coordinator), REFUSAL, "image import --region a", disk);
      run(
          environmentFor(coordinator),
          REFUSAL,
          "image export web --output",
          directory.resolve("exported.raw"));
    }
  }

  private static Map<String, String> environmentFor(ServerSocket coordinator) {
    return Map.of(
        ClientSettings.ENDPOINT,
        "http://127.0.0.1:" + coordinator.getLocalPort(),
        ClientSettings.ACCESS_KEY_ID,
        "id",
        ClientSettings.ACCESS_KEY_SECRET,
        "secret");
  }

  /**
   * Runs a command, and checks its outcome.
   *
   * @param expectedError the expected error text, or an empty string if the command must succeed
   */
  private static void run(
      Map<String, String> environment, String expectedError, String command, Path... files) {
    String[] arguments =
        Stream.concat(Stream.of(command.split(" ", -1)), Stream.of(files).map(Path::toString))
            .toArray(String[]::new);
    StringWriter errors = new StringWriter();
    int exitCode =
        Sealift.programFor(environment, InputStream.nullInputStream(), arguments)
            .setOut(new PrintWriter(Writer.nullWriter()))
            .setErr(new PrintWriter(errors))
            .execute(arguments);
    if (expectedError.isEmpty() ? exitCode != 0 : !errors.toString().contains(expectedError)) {
      throw new IllegalStateException(
          "%s ended with exit code %d: %s".formatted(command, exitCode, errors));
    }
  }

  private static void loadExtraClasses(String jar) throws IOException, ClassNotFoundException {
    try (JarFile file = new JarFile(jar)) {
      for (String name : file.stream().map(JarEntry::getName).toList()) {
        if (name.matches(EXTRA_CLASS_PATTERN)) {
          Class.forName(
              name.replace(".class", "").replace('/', '.'),
              false,
              ClassTraining.class.getClassLoader());
        }
      }
    }
  }

  private interface Responder {
    String respond(String requestLine) throws IOException;
  }

  /** Starts a server that answers every request with this status. */
  private static ServerSocket serve(
      ServerSocketFactory socketFactory, String status, Responder responder) throws IOException {
    ServerSocket server = socketFactory.createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    startDaemon(() -> accept(server, status, responder));
    return server;
  }

  private static void accept(ServerSocket server, String status, Responder responder) {
    while (!server.isClosed()) {
      try {
        Socket connection = server.accept();
        startDaemon(() -> handleConnection(connection, status, responder));
      } catch (IOException e) {
        // The server was closed.
      }
    }
  }

  private static void startDaemon(Runnable task) {
    Thread thread = new Thread(task, "answers");
    thread.setDaemon(true);
    thread.start();
  }

  private static void handleConnection(Socket connection, String status, Responder responder) {
    try (connection) {
      BufferedReader requests =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
      String request = "";
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        if (line.endsWith(" HTTP/1.1")) {
          request = line;
        } else if (line.isEmpty()) {
          String body = responder.respond(request);
          connection
              .getOutputStream()
              .write(
                  "HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s"
                      .formatted(status, body.length(), body)
                      .getBytes(UTF_8));
        }
      }
    } catch (IOException e) {
      // Ignore a broken connection: if it matters, the training command that used it fails.
    }
  }
}
