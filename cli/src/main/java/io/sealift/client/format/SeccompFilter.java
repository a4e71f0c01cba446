package io.sealift.client.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Builds the seccomp program of {@link LandlockLauncher}. It allows computing, threads, and reading
 * and writing the files that Landlock lets a program open. Every other system call fails with
 * {@code ENOSYS}, for which libraries have fallbacks. So the program has no sockets, no {@code
 * ioctl} and no child processes, and cannot reach another process or change a file's attributes.
 */
final class SeccompFilter {
  static final int INSTRUCTION_BYTES = 8;

  /** The name, and the numbers on x86_64 (asm/unistd_64.h) and aarch64 (asm-generic/unistd.h). */
  private static final String ALLOWED_CALLS =
      """
      read:0:63 write:1:64 readv:19:65 writev:20:66 pread64:17:67 pwrite64:18:68 preadv:295:69
      pwritev:296:70 preadv2:327:286 pwritev2:328:287 close:3:57 dup:32:23 dup2:33:- dup3:292:24
      pipe2:293:59 fstat:5:80 stat:4:- lstat:6:- newfstatat:262:79 statx:332:291 statfs:137:43
      fstatfs:138:44 access:21:- faccessat:269:48 faccessat2:439:439 readlink:89:-
      readlinkat:267:78 getcwd:79:17 getdents64:217:61 ftruncate:77:46 fallocate:285:47
      fsync:74:82 fdatasync:75:83 fadvise64:221:223 brk:12:214 mmap:9:222 munmap:11:215
      mremap:25:216 mprotect:10:226 madvise:28:233 membarrier:324:283 futex:202:98 rseq:334:293
      set_robust_list:273:99 set_tid_address:218:96 arch_prctl:158:- sched_yield:24:124
      sched_getaffinity:204:123 rt_sigaction:13:134 rt_sigprocmask:14:135 rt_sigreturn:15:139
      rt_sigtimedwait:128:137 rt_sigsuspend:130:133 sigaltstack:131:132 signalfd4:289:74
      restart_syscall:219:128 eventfd2:290:19 poll:7:- ppoll:271:73 epoll_create1:291:20
      epoll_ctl:233:21 epoll_wait:232:- epoll_pwait:281:22 clock_gettime:228:113
      clock_getres:229:114 clock_nanosleep:230:115 nanosleep:35:101 gettimeofday:96:169
      getrandom:318:278 getpid:39:172 getppid:110:173 gettid:186:178 getuid:102:174
      geteuid:107:175 getgid:104:176 getegid:108:177 uname:63:160 sysinfo:99:179 execve:59:221
      exit:60:93 exit_group:231:94
      """;

  // From linux/bpf_common.h, linux/seccomp.h and linux/audit.h.
  private static final int LOAD = 0x20;
  private static final int IF_EQUAL = 0x15;
  private static final int IF_ANY_BIT = 0x45;
  private static final int RETURN = 0x06;
  private static final int ALLOW = 0x7fff0000;
  private static final int FAIL_WITH_ENOSYS = 0x50000 | 38;
  private static final int AUDIT_ARCH_X86_64 = 0xc000003e;
  private static final int AUDIT_ARCH_AARCH64 = 0xc00000b7;
  private static final int NUMBER_OFFSET = 0;
  private static final int ARCHITECTURE_OFFSET = 4;
  private static final int ARGUMENTS_OFFSET = 16;

  private static final int O_TRUNC = 0x200;
  private static final int CLONE_THREAD = 0x10000;

  private final ByteBuffer program = ByteBuffer.allocate(4096).order(ByteOrder.LITTLE_ENDIAN);

  private SeccompFilter() {}

  /** Returns the instructions for the process with this id, on aarch64 or else on x86_64. */
  static byte[] of(boolean isArm, int processId) {
    SeccompFilter filter = new SeccompFilter();
    // The 32-bit interface has other numbers.
    filter.add(LOAD, 0, 0, ARCHITECTURE_OFFSET);
    filter.add(IF_EQUAL, 1, 0, isArm ? AUDIT_ARCH_AARCH64 : AUDIT_ARCH_X86_64);
    filter.add(RETURN, 0, 0, FAIL_WITH_ENOSYS);
    filter.add(LOAD, 0, 0, NUMBER_OFFSET);
    for (String call : ALLOWED_CALLS.strip().split("\\s+", -1)) {
      String number = call.split(":", -1)[isArm ? 2 : 1];
      if (!number.equals("-")) {
        filter.add(IF_EQUAL, 0, 1, Integer.parseInt(number));
        filter.add(RETURN, 0, 0, ALLOW);
      }
    }
    // openat and open. Before Linux 6.2, Landlock lets O_TRUNC empty a file that may only be read.
    filter.decide(isArm ? 56 : 257, 2, IF_ANY_BIT, false, O_TRUNC);
    if (!isArm) {
      filter.decide(2, 1, IF_ANY_BIT, false, O_TRUNC);
    }
    // clone, only for threads, so that nothing outlives the program.
    filter.decide(isArm ? 220 : 56, 0, IF_ANY_BIT, true, CLONE_THREAD);
    // tgkill and prlimit64, only for the program itself.
    filter.decide(isArm ? 131 : 234, 0, IF_EQUAL, true, processId);
    filter.decide(isArm ? 261 : 302, 0, IF_EQUAL, true, 0);
    // lseek, without SEEK_DATA and SEEK_HOLE, because some file systems report data as holes.
    filter.decide(isArm ? 62 : 8, 2, IF_EQUAL, true, 0, 1, 2);
    // fcntl, only for duplicates, flags and locks. F_SETOWN would send signals to other processes.
    filter.decide(isArm ? 25 : 72, 1, IF_EQUAL, true, 0, 1, 2, 3, 4, 5, 6, 36, 37, 1030);
    filter.add(RETURN, 0, 0, FAIL_WITH_ENOSYS);
    return Arrays.copyOf(filter.program.array(), filter.program.position());
  }

  /** Decides a call by whether the low half of an argument passes the test for any value. */
  private void decide(int call, int argument, int test, boolean allowsMatch, int... values) {
    add(IF_EQUAL, 0, values.length + 3, call);
    add(LOAD, 0, 0, ARGUMENTS_OFFSET + argument * Long.BYTES);
    for (int index = 0; index < values.length; index++) {
      add(test, values.length - index, 0, values[index]);
    }
    add(RETURN, 0, 0, allowsMatch ? FAIL_WITH_ENOSYS : ALLOW);
    add(RETURN, 0, 0, allowsMatch ? ALLOW : FAIL_WITH_ENOSYS);
  }

  private void add(int code, int skipIfTrue, int skipIfFalse, int value) {
    program.putShort((short) code).put((byte) skipIfTrue).put((byte) skipIfFalse).putInt(value);
  }
}
