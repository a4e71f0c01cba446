package io.sealift.client.format;

import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.privilege.Subprocesses;
import io.sealift.runtime.privilege.UntrustedPathException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A sandbox for one run of a program that reads an untrusted file, so that a defect in the program
 * does no damage (docs/dev/design/images.md). It uses bubblewrap, or else {@link LandlockLauncher}.
 * The program has no environment, and limits on memory and file size. In the sandbox, it also has
 * no terminal, network or other files, and it cannot change its input. Confined to one thread.
 */
final class Sandbox implements AutoCloseable {
  /** The output path as the sandboxed program sees it. */
  static final String OUTPUT = "/dev/fd/1";

  private static final String INPUT = "/input";
  private static final long PROBE_TIMEOUT_SECONDS = 30;

  /**
   * The options of {@code bwrap} (bubblewrap). No device files are mounted, because a sandboxed
   * root could change their permissions on the host, even without capabilities. So {@code
   * /dev/null} is only a symlink to standard input, which is an empty pipe.
   */
  private static final String BWRAP_OPTIONS =
      """
      --unshare-all --die-with-parent --new-session --cap-drop ALL --chdir /
      --ro-bind /usr /usr --ro-bind-try /bin /bin --ro-bind-try /lib /lib
      --ro-bind-try /lib64 /lib64 --ro-bind-try /etc/ld.so.cache /etc/ld.so.cache
      --proc /proc --remount-ro /proc
      --symlink /proc/self/fd /dev/fd --symlink /proc/self/fd/0 /dev/null
      """;

  private final List<String> wrapper;
  private final String input;
  private final Optional<SandboxInputNbdServer> nbdServer;

  private ProcessBuilder.Redirect standardInput = ProcessBuilder.Redirect.PIPE;

  private Sandbox(List<String> wrapper, String input, Optional<SandboxInputNbdServer> nbdServer) {
    this.wrapper = wrapper;
    this.input = input;
    this.nbdServer = nbdServer;
  }

  /**
   * Prepares a run in the first sandbox that works for this program.
   *
   * @throws ImageRefusedException if none works
   */
  static Sandbox of(Path program, Path input)
      throws IOException, InterruptedException, ImageRefusedException {
    Optional<String> bwrapProblem = bwrapProblem(program);
    if (bwrapProblem.isEmpty()) {
      return withBubblewrap(input);
    }
    Optional<String> landlockProblem =
        probe(withoutCoreDumps(LandlockLauncher.command()), program.toString(), "--version");
    if (landlockProblem.isPresent()) {
      throw new ImageRefusedException(
          "qemu-img must read it, but has no sandbox: %s, and Landlock does not work here (%s); add --no-sandbox only if you trust the file"
              .formatted(bwrapProblem.get(), landlockProblem.get()));
    }
    return withLandlock(input);
  }

  /** Passes the input as an open file, which Landlock lets the program reopen only for reading. */
  static Sandbox withLandlock(Path input) throws IOException {
    Sandbox sandbox = new Sandbox(LandlockLauncher.command(), "/dev/fd/0", Optional.empty());
    sandbox.standardInput = ProcessBuilder.Redirect.from(input.toFile());
    return sandbox;
  }

  static Sandbox withBubblewrap(Path input) throws IOException, InterruptedException {
    Optional<Path> realPath = mountablePath(input);
    if (realPath.isPresent()) {
      List<String> bwrapCommand = bwrapCommand(realPath.get());
      // Test that the sandbox can open the input: without capabilities, even root may be unable to
      // read another user's file.
      if (probe(bwrapCommand, "/bin/sh", "-c", "exec <" + INPUT).isEmpty()) {
        return new Sandbox(bwrapCommand, INPUT, Optional.empty());
      }
    }
    // Use NBD, not an inherited descriptor, which the program could reopen writable via /proc.
    SandboxInputNbdServer nbdServer = SandboxInputNbdServer.start(input);
    return new Sandbox(bwrapCommand(nbdServer.socket()), INPUT, Optional.of(nbdServer));
  }

  /**
   * Prepares to run the program without a sandbox, so with the same file and network access as this
   * process.
   */
  static Sandbox withoutSandbox(Path input) throws IOException {
    Optional<Path> realPath = mountablePath(input);
    if (realPath.isPresent()) {
      return new Sandbox(List.of(), realPath.get().toString(), Optional.empty());
    }
    SandboxInputNbdServer nbdServer = SandboxInputNbdServer.start(input);
    return new Sandbox(List.of(), nbdServer.socket().toString(), Optional.of(nbdServer));
  }

  /**
   * Returns the file's real path, for bind-mounting it into the sandbox. Empty if the file has no
   * name, or its path fails {@link RootPathChecks#requireSafeLocation}. Also empty for a device,
   * which stays writable on a read-only mount, and if the program could skip data because the file
   * system calls it a hole.
   */
  private static Optional<Path> mountablePath(Path file) {
    try {
      Path realPath = file.toRealPath();
      RootPathChecks.requireSafeLocation(realPath);
      return Files.isRegularFile(realPath)
              && Files.isSameFile(realPath, file)
              && !HoleReliability.isInDoubt(realPath)
          ? Optional.of(realPath)
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static List<String> bwrapCommand(Path input) {
    List<String> commandLine = new ArrayList<>();
    commandLine.add(find("bwrap").map(Path::toString).orElse("bwrap"));
    commandLine.addAll(List.of(BWRAP_OPTIONS.strip().split("\\s+")));
    commandLine.addAll(List.of("--ro-bind", input.toString(), INPUT, "--remount-ro", "/"));
    return commandLine;
  }

  /** Why a program cannot run in bubblewrap on this machine, as a line for users. */
  private static Optional<String> bwrapProblem(Path program) throws InterruptedException {
    Optional<String> problem = whyUnusable("bwrap", "install the package bubblewrap");
    if (problem.isPresent()) {
      return problem;
    }
    String check = "test -x \"$0\" || { echo \"$0 is not below /usr\"; exit 1; }";
    return probe(bwrapCommand(program), "/bin/sh", "-c", check, program.toString())
        .map("bwrap does not work here (%s)"::formatted);
  }

  /** Returns the input path as the sandboxed program sees it. */
  String input() {
    return input;
  }

  /** Whether {@link #input} is a socket that speaks NBD. Otherwise it is a file. */
  boolean inputIsSocket() {
    return nbdServer.isPresent();
  }

  /**
   * Starts the program. The caller must read its standard error and terminate the process.
   *
   * @param command the program's absolute path, followed by its arguments
   * @param output the file for standard output, which is truncated first
   * @param memoryBytes the limit for the program's address space
   * @param outputBytes the limit for the size of the output file
   */
  Process start(List<String> command, Path output, long memoryBytes, long outputBytes)
      throws IOException, InterruptedException {
    List<String> commandLine = new ArrayList<>();
    // Make the child die with this process, even after kill -9. Test first, because old setpriv
    // versions lack --pdeathsig.
    List<String> setpriv = commandIfInstalled("setpriv", "--pdeathsig", "KILL");
    if (probe(setpriv, "/bin/sh", "-c", ":").isEmpty()) {
      commandLine.addAll(setpriv);
    }
    commandLine.addAll(
        commandIfInstalled(
            "prlimit", "--as=" + memoryBytes, "--core=0", "--fsize=" + outputBytes, "--"));
    commandLine.addAll(wrapper);
    commandLine.addAll(command);
    Process process =
        withoutEnvironment(commandLine)
            .redirectInput(standardInput)
            .redirectOutput(output.toFile())
            .start();
    process.getOutputStream().close();
    return process;
  }

  /**
   * Starts a program without the sandbox. Use it only if the program parses no untrusted file
   * format. Disables core dumps, because the program holds secrets such as a disk's passphrase.
   */
  static Process startTrusted(List<String> command) throws IOException {
    return withoutEnvironment(withoutCoreDumps(command))
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private static List<String> withoutCoreDumps(List<String> command) {
    return join(commandIfInstalled("prlimit", "--core=0", "--"), command.toArray(String[]::new));
  }

  /**
   * Prepares a process with an empty environment. {@code bwrap --clearenv} would leave the
   * variables in {@code /proc/1/environ}.
   */
  private static ProcessBuilder withoutEnvironment(List<String> command) throws IOException {
    return Subprocesses.builder(command, Map.of(), name -> false);
  }

  private static List<String> commandIfInstalled(String program, String... arguments) {
    return find(program).map(path -> join(List.of(path.toString()), arguments)).orElse(List.of());
  }

  private static List<String> join(List<String> prefix, String... arguments) {
    return Stream.concat(prefix.stream(), Stream.of(arguments)).toList();
  }

  /**
   * Says why a program cannot be started: it is missing, or root does not trust its file.
   *
   * @param advice how to install the program
   */
  static Optional<String> whyUnusable(String program, String advice) {
    try {
      var _ = Subprocesses.find(program);
      return Optional.empty();
    } catch (UntrustedPathException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return Optional.of("%s is not installed; %s".formatted(program, advice));
    }
  }

  /** Looks for a program in the absolute directories of {@code PATH}. */
  static Optional<Path> find(String program) {
    try {
      return Optional.of(Subprocesses.find(program));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Runs a short, trusted command to test {@code wrapper}, a command prefix such as {@code bwrap}
   * with its options. Returns empty on success, and otherwise the reason, normally the first
   * sentence of the output.
   */
  private static Optional<String> probe(List<String> wrapper, String... command)
      throws InterruptedException {
    try {
      ProcessBuilder program = withoutEnvironment(join(wrapper, command)).redirectErrorStream(true);
      Subprocesses.Result result =
          Subprocesses.run("its test", program, Duration.ofSeconds(PROBE_TIMEOUT_SECONDS));
      if (result.exitCode() == 0) {
        return Optional.empty();
      }
      return Optional.of(
          result.text().isBlank()
              ? "exit code " + result.exitCode()
              : result.text().replaceFirst("^bwrap: ", "").split("[.,] |\n", 2)[0]);
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Ends a process and its children. */
  static void kill(Process process) {
    if (process.isAlive()) {
      // Kill the children too: if bwrap is killed during startup, its child would hang.
      process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    process.destroyForcibly();
  }

  @Override
  public void close() throws IOException {
    if (nbdServer.isPresent()) {
      nbdServer.get().close();
    }
  }
}
