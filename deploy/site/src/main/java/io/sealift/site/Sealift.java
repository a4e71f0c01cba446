package io.sealift.site;

import io.sealift.cli.CommandTree;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.InputStream;
import java.util.Map;
import picocli.CommandLine;

/** The program {@code sealift}. */
public final class Sealift {
  private Sealift() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // The JDK would send a POST again when its connection breaks. It reads this only once.
    System.setProperty("sun.net.http.retryPost", "false");
    // TLS clients keep their key store in memory only, so its password needs no protection.
    System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
    // Unlike System.in, this stream can be interrupted while it waits for a pipe.
    InputStream input = new FileInputStream(FileDescriptor.in);
    System.exit(programFor(System.getenv(), input, arguments).execute(arguments));
  }

  /** Creates the program with the commands that these arguments need. */
  public static CommandLine programFor(
      Map<String, String> environment, InputStream input, String... arguments) {
    return commands(environment, input).buildFor(arguments);
  }

  /** Creates the program with all its commands, for callers in this process. */
  public static CommandLine program(Map<String, String> environment, InputStream input) {
    return commands(environment, input).build();
  }

  private static CommandTree commands(Map<String, String> environment, InputStream input) {
    return new CommandTree(environment, input, new SiteCommands(environment, input)::addTo);
  }
}
