package io.sealift.client.format;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A small program that confines itself with Landlock and seccomp, and then executes its arguments.
 * Neither needs a namespace or a privilege. The confined program reads only the system's programs
 * and the file of its standard input, and writes only the file of its standard output.
 *
 * <p>It is a process of its own, because a confined thread would pass its restrictions on to the
 * JVM's shared threads, such as the one that waits for child processes. It uses only the JDK.
 */
@SuppressWarnings("restricted") // The JDK has no other way to make these system calls.
final class LandlockLauncher {
  private static final String ARCHITECTURE = System.getProperty("os.arch", "");
  private static final boolean IS_ARM = ARCHITECTURE.equals("aarch64");

  // From asm-generic/unistd.h for aarch64, and from asm/unistd_64.h for x86_64.
  private static final int OPENAT = IS_ARM ? 56 : 257;
  private static final int PRCTL = IS_ARM ? 167 : 157;
  private static final int CAPGET = IS_ARM ? 90 : 125;
  private static final int CAPSET = IS_ARM ? 91 : 126;
  private static final int EXECVE = IS_ARM ? 221 : 59;
  private static final int CLOSE_RANGE = 436;
  private static final int CREATE_RULESET = 444;
  private static final int ADD_RULE = 445;
  private static final int RESTRICT_SELF = 446;

  // From linux/landlock.h.
  private static final long EXECUTE = 1;
  private static final long WRITE_FILE = 2;
  private static final long READ_FILE = 4;
  private static final long READ_DIR = 8;
  private static final long ALL_RIGHTS_OF_VERSION_1 = (1 << 13) - 1;
  private static final int RULE_PATH_BENEATH = 1;

  // From linux/prctl.h, linux/seccomp.h, linux/capability.h, linux/close_range.h and fcntl.h.
  private static final int PR_SET_PDEATHSIG = 1;
  private static final int PR_SET_SECCOMP = 22;
  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SECCOMP_MODE_FILTER = 2;
  private static final int CAPABILITY_VERSION_3 = 0x20080522;
  private static final int DAC_CAPABILITIES = 0b110;
  private static final int CLOSE_RANGE_CLOEXEC = 4;
  private static final int AT_FDCWD = -100;
  private static final int O_PATH = 0x200000;
  private static final int SIGKILL = 9;

  private static final int MAX_ARGUMENTS = 5;

  /** These keep the JVM within the program's memory limit, and away from its output. */
  private static final String JVM_OPTIONS =
      """
      -Xmx32m -XX:CompressedClassSpaceSize=16m -XX:ReservedCodeCacheSize=16m -XX:+UseSerialGC
      -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable -XX:+DisplayVMOutputToStderr
      --enable-native-access=ALL-UNNAMED
      """;

  private final Arena arena = Arena.global();
  private final MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
  private final MethodHandle syscall =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.firstVariadicArg(1),
              Linker.Option.captureCallState("errno"));

  private LandlockLauncher() {}

  /** Returns the words to put before the absolute path of a program, and its arguments. */
  static List<String> command() throws IOException {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(List.of(JVM_OPTIONS.strip().split("\\s+")));
    try {
      URI classes =
          LandlockLauncher.class.getProtectionDomain().getCodeSource().getLocation().toURI();
      words.addAll(List.of("-cp", Path.of(classes).toString(), LandlockLauncher.class.getName()));
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
    return words;
  }

  /** Becomes the confined program, or else prints the reason and exits. */
  @SuppressWarnings("checkstyle:standardStreams") // The parent process reads the reason there.
  static void main(String[] command) {
    try {
      if (!ARCHITECTURE.matches("amd64|aarch64")) {
        throw new IOException("the filter is only for x86_64 and aarch64");
      }
      new LandlockLauncher().execute(command);
    } catch (IOException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private void execute(String[] command) throws IOException {
    MemorySegment arguments = arena.allocate(ADDRESS, command.length + 1L);
    for (int index = 0; index < command.length; index++) {
      arguments.setAtIndex(ADDRESS, index, arena.allocateFrom(command[index]));
    }
    long noEnvironment = arena.allocate(ADDRESS).address();
    byte[] filter = SeccompFilter.of(IS_ARM, (int) ProcessHandle.current().pid());
    long filterHeader =
        struct(
            filter.length / SeccompFilter.INSTRUCTION_BYTES,
            arena.allocateFrom(JAVA_BYTE, filter).address());
    long ruleset = createRuleset(Path.of(command[0]).toRealPath());

    call("close_range", CLOSE_RANGE, 3, Integer.MAX_VALUE, CLOSE_RANGE_CLOEXEC);
    dropCapabilities();
    // The setting belongs to a thread, and only this thread survives execve.
    call("prctl", PRCTL, PR_SET_PDEATHSIG, SIGKILL);
    call("prctl", PRCTL, PR_SET_NO_NEW_PRIVS, 1);
    call("landlock_restrict_self", RESTRICT_SELF, ruleset);
    call("seccomp", PRCTL, PR_SET_SECCOMP, SECCOMP_MODE_FILTER, filterHeader);
    call("execve", EXECVE, arguments.get(JAVA_LONG, 0), arguments.address(), noEnvironment);
  }

  /** The first version of Landlock is enough, because seccomp forbids what later ones added. */
  private long createRuleset(Path program) throws IOException {
    long ruleset =
        call(
            "landlock_create_ruleset", CREATE_RULESET, struct(ALL_RIGHTS_OF_VERSION_1), Long.BYTES);
    // A program outside of /usr has its libraries beside its own directory.
    String libraries = program.resolveSibling("../lib").toString();
    for (String path :
        List.of("/usr", "/bin", "/lib", "/lib64", "/nix/store", libraries, program.toString())) {
      allow(ruleset, path, READ_FILE | EXECUTE | (Files.isDirectory(Path.of(path)) ? READ_DIR : 0));
    }
    allow(ruleset, "/etc/ld.so.cache", READ_FILE);
    allow(ruleset, "/dev/urandom", READ_FILE);
    allow(ruleset, "/dev/null", READ_FILE | WRITE_FILE);
    allow(ruleset, "/proc/self/fd/0", READ_FILE);
    allow(ruleset, "/proc/self/fd/1", READ_FILE | WRITE_FILE);
    return ruleset;
  }

  private void allow(long ruleset, String path, long rights) throws IOException {
    Path file = Path.of(path);
    // Landlock has no rules for pipes.
    if (Files.exists(file)
        && !(Files.isSymbolicLink(file)
            && Files.readSymbolicLink(file).toString().startsWith("pipe:"))) {
      long descriptor =
          call("open " + path, OPENAT, AT_FDCWD, arena.allocateFrom(path).address(), O_PATH);
      call("landlock_add_rule", ADD_RULE, ruleset, RULE_PATH_BENEATH, struct(rights, descriptor));
    }
  }

  /** Keeps only the right to ignore a file's mode, which root needs for another user's input. */
  private void dropCapabilities() throws IOException {
    long header = struct(CAPABILITY_VERSION_3);
    // The effective, permitted and inheritable sets: first their low halves, then their high ones.
    MemorySegment sets = arena.allocate(JAVA_INT, 6);
    call("capget", CAPGET, header, sets.address());
    int kept = sets.get(JAVA_INT, 0) & DAC_CAPABILITIES;
    call("capset", CAPSET, header, arena.allocateFrom(JAVA_INT, kept, kept, 0, 0, 0, 0).address());
  }

  /**
   * Returns the address of these fields. Both processors are little-endian, so shorter ones fit.
   */
  private long struct(long... fields) {
    return arena.allocateFrom(JAVA_LONG, fields).address();
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // A method handle declares Throwable.
  private long call(String name, long number, long... arguments) throws IOException {
    long[] all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
    long result;
    try {
      result = (long) syscall.invokeExact(errno, number, all[0], all[1], all[2], all[3], all[4]);
    } catch (Throwable e) {
      throw new IOException(name + " cannot be called", e);
    }
    if (result < 0) {
      throw new IOException("%s failed with errno %d".formatted(name, errno.get(JAVA_INT, 0)));
    }
    return result;
  }
}
