package io.sealift.runtime.privilege;

import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The Unix user and groups of a single thread. In a process started as root, a thread can drop its
 * privileges to another user, and regain them later. Threads and programs that it starts meanwhile
 * also run as that user.
 *
 * <p>Load native libraries before such a change. They unpack themselves into temporary files, which
 * the other user would own and could replace.
 *
 * <p>Use only platform threads, because the kernel knows only the carrier of a virtual thread. See
 * docs/dev/design/security.md.
 *
 * @param groups the primary group first
 */
public record EffectiveUser(int uid, List<Integer> groups) {
  private static final EffectiveUser ROOT = new EffectiveUser(0, List.of(0));
  private static final boolean STARTED_AS_ROOT = isRootProcess();

  /**
   * The user that each thread acts as. New threads inherit the value, as they inherit their user
   * from the kernel.
   */
  private static final ThreadLocal<EffectiveUser> CURRENT =
      new InheritableThreadLocal<>() {
        @Override
        protected EffectiveUser initialValue() {
          return ROOT;
        }
      };

  /**
   * A temporary change of user. Closing it restores the previous user. Only the thread that has
   * opened it may close it.
   */
  @FunctionalInterface
  public interface Scope extends Closeable {}

  /** An action that {@link #asRoot} runs with root's privileges. */
  @FunctionalInterface
  public interface Work<T, E extends Exception> {
    T run() throws IOException, E;
  }

  private static boolean isRootProcess() {
    try {
      // Prefer the uid, because Java takes user.name from /etc/passwd, which a container may lack.
      return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    } catch (IOException e) {
      return "root".equals(System.getProperty("user.name"));
    }
  }

  public static boolean startedAsRoot() {
    return STARTED_AS_ROOT;
  }

  /** Whether this thread has root's rights now. */
  public static boolean isRoot() {
    return STARTED_AS_ROOT && CURRENT.get().uid == 0;
  }

  /** Whether this thread has switched from root to another user. */
  public static boolean isSwitched() {
    return CURRENT.get().uid != 0;
  }

  /** The name of this thread's user, for messages. */
  public static String name() {
    return isSwitched() ? ServiceUser.NAME : System.getProperty("user.name", "");
  }

  /**
   * Makes this thread act as this user. Does nothing in a process that root has not started.
   *
   * @throws IOException if the kernel refuses, or the system cannot change one thread's user
   */
  public Scope enter() throws IOException {
    EffectiveUser previousUser = CURRENT.get();
    if (!STARTED_AS_ROOT || equals(previousUser)) {
      return () -> {};
    }
    switchThread();
    return previousUser::switchThread;
  }

  /**
   * Switches this thread back to root until the returned scope is closed. Use it only for files and
   * programs that no other user controls.
   *
   * @throws IOException if the kernel refuses the change of user
   */
  public static Scope enterRoot() throws IOException {
    return ROOT.enter();
  }

  /**
   * Runs the work as root, and then switches this thread back to its previous user.
   *
   * @throws E if the work throws it
   */
  @SuppressWarnings("try") // The scope only has to be open.
  public static <T, E extends Exception> T asRoot(Work<T, E> action) throws IOException, E {
    try (Scope root = enterRoot()) {
      return action.run();
    }
  }

  private void switchThread() throws IOException {
    try {
      SystemCalls.setUser(this);
      CURRENT.set(this);
    } catch (ErrnoException | LinkageError e) {
      throw new IOException(
          "cannot act as the user with the id %d: %s".formatted(uid, e.getMessage()), e);
    }
  }

  /**
   * Changes one thread's user with raw system calls. The C library's wrappers would change the user
   * of all threads.
   */
  private static final class SystemCalls {
    private static final String ARCHITECTURE = System.getProperty("os.arch", "");

    // From asm/unistd_64.h for amd64, and from asm-generic/unistd.h for arm64.
    private static final long SETRESUID = ARCHITECTURE.equals("amd64") ? 117 : 147;
    private static final long SETRESGID = ARCHITECTURE.equals("amd64") ? 119 : 149;
    private static final long SETGROUPS = ARCHITECTURE.equals("amd64") ? 116 : 159;

    /**
     * Sets this thread's user and groups. The saved user id stays 0, so the thread can return to
     * root. Child programs do not inherit the saved id.
     */
    static void setUser(EffectiveUser user) {
      if (!ARCHITECTURE.matches("amd64|aarch64")) {
        throw new UnsatisfiedLinkError("this needs Linux on amd64 or arm64");
      }
      int group = user.groups.get(0);
      int[] groups = user.groups.stream().mapToInt(id -> id).toArray();
      Libc.callLong("syscall", SETRESUID, 0, 0, 0);
      Libc.callLong("syscall", SETGROUPS, groups.length, groups);
      Libc.callLong("syscall", SETRESGID, group, group, group);
      Libc.callLong("syscall", SETRESUID, user.uid, user.uid, 0);
    }
  }
}
