# shellcheck shell=bash
# Starts the command line in Java. ./sealift and bin/sealift of the installed program source this file:
#
#   java=/usr/lib/sealift/runtime/bin/java   # the Java program
#   library=/usr/lib/sealift/lib             # directory of the jars
#   . "$library/launch.sh"
#   launch "$@"
#
# The first command saves the program's classes in $library/sealift.jsa, if it may write there. Later commands start
# several times as fast. An installation runs `sealift version` once as root for this.

# Sets release to the feature release of the Java in a directory, or to nothing. Every JDK has this file. To ask Java
# itself takes longer than some commands.
# shellcheck disable=SC2034 # The caller reads release.
read_release() {
  local about=
  read -r -d '' about 2>/dev/null <"$1/release" || true
  [[ $about =~ JAVA_VERSION=\"([0-9]+) ]] && release=${BASH_REMATCH[1]} || release=
}

# Without these options, Java warns of our libraries. The ciphers, the compression and sparse files need native code, and
# Kafka unmaps its files with sun.misc.Unsafe.
permissions=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)

# A coordinator needs an eighth less heap with these. All commands have them, because an archive fits only one kind.
headers=-XX:+UseCompactObjectHeaders

# Whether the libraries can unpack their native code in a directory: it takes writes, and has room and inodes.
has_room() {
  local probe=$1/.sealift-$$-$RANDOM enough
  # Only a write tells, because ext4 may still look writable after an error.
  mkdir "$probe" 2>/dev/null && rmdir "$probe" || return 1
  enough=$(stat -f -c '%a * %S >= 16777216 && (%c == 0 || %d >= 32)' "$1" 2>/dev/null) || return 0
  ((enough))
}

# Whether a real path is in one of the directories that the user has told root to trust.
is_trusted() {
  local directory directories
  IFS=: read -ra directories <<<"${SEALIFT_TRUSTED_DIRS-}"
  for directory in "${directories[@]}"; do
    [[ $directory != /?* || $1/ != "${directory%/}"/* ]] || return 0
  done
  return 1
}

# Sets temporary to TMPDIR, which Java ignores, or else to /tmp. Root loads native code from there, so no other user may
# control a directory on the way.
temporary_directory() {
  local real parent parents=() flaw=
  temporary=/tmp
  [ "${TMPDIR:-/tmp}" != /tmp ] || return 0
  if ! real=$(CDPATH='' cd -P -- "$TMPDIR" 2>/dev/null && pwd) || [ ! -w "$real" ]; then
    flaw="is not a writable directory"
  elif [ "$EUID" = 0 ] && [[ ${SEALIFT_JAVA_OPTS-} != *trust-all-directories=true* ]] && ! is_trusted "$real"; then
    parent=$real
    while [ -n "$parent" ]; do parents+=("$parent") && parent=${parent%/*}; done
    [ -z "$(find "${parents[@]:-/}" -maxdepth 0 \( ! -user 0 -o \( -perm -020 -o -perm -002 \) ! -perm -1000 \) 2>&1)" ] ||
      flaw="may be changed by other users than root"
  fi
  if [ -n "$flaw" ]; then echo "warning: using /tmp, because TMPDIR $flaw" >&2; else temporary=$real; fi
}

# Removes the options of other programs from the variables that every Java reads. A shell or a CI job sets them for its
# builds, and they could stop a command, or write into its standard output. Only the properties that describe the
# machine stay: its temporary directory, network, proxies and trust store, and Sealift's own.
drop_foreign_options() {
  local variable rest option kept
  local next="^[[:space:]]*(([^[:space:]\"']|\"[^\"]*\"|'[^']*')+)(.*)"
  local machine="^[\"']?-D(java\.io\.tmpdir=|(javax?\.net|jdk\.net|https?|sealift)\.|socksProxy)"
  for variable in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
    rest=${!variable-} kept=
    while [[ $rest =~ $next ]]; do
      option=${BASH_REMATCH[1]} rest=${BASH_REMATCH[3]}
      if [[ $option =~ $machine ]]; then kept+=${kept:+ }$option; fi
    done
    # They stay in the environment, because all users can read a command line, and a trust store may have a password.
    if [ -n "$kept" ]; then export "$variable=$kept"; else unset "$variable"; fi
  done
}

# Sets the array options, Java's options for a command, and is_server.
java_options() {
  is_server=
  # A role runs as a service, whose environment is meant for it.
  case "${1-}" in coordinator | region-agent | kafka) ;; *) drop_foreign_options ;; esac
  # Java has a console without a terminal, too, unless it is the old one.
  options=(-XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -Djava.awt.headless=true -Djdk.console=java.base)
  # Java refuses two collectors, so the operator's choice replaces ours.
  local chosen="${SEALIFT_JAVA_OPTS-} ${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-} ${_JAVA_OPTIONS-}"
  local collector=(-XX:+UseSerialGC)
  if [[ $chosen =~ -XX:\+Use(Serial|Parallel|G1|Z|Shenandoah)GC ]]; then collector=(); fi
  case "${1-} ${2-}" in
    "up "* | "demo "* | "coordinator "* | "region-agent "* | "kafka "*)
      is_server=yes
      options+=(-Xms256m -Xmx1g -XX:MaxDirectMemorySize=768m)
      # C2 must leave the processor to the first copies: see docs/dev/design/transfer.md.
      options+=(-XX:Tier4InvocationThreshold=60000 -XX:Tier4CompileThreshold=60000) ;;
    "restore "*)
      # It decrypts the whole journal, and starts the broker of a stopped cluster.
      options+=(-Xmx1g "${collector[@]}") ;;
    "image serve")
      is_server=yes
      # The heap holds 128 MiB of blocks. The whole process stays below 400 MiB.
      options+=(-Xms208m -Xmx256m -Xmn16m -XX:MaxDirectMemorySize=128m "${collector[@]}" -Dsealift.log.level=INFO)
      options+=(-XX:Tier4InvocationThreshold=60000 -XX:Tier4CompileThreshold=60000) ;;
    "image import" | "image digest" | "image sign" | "image export" | "image follow" | "disk create")
      # Only the second compiler uses the processor's instructions for digests. It must leave most other code alone.
      options+=(-Xmx384m -Xmn32m "${collector[@]}" -XX:CompileThresholdScaling=4)
      options+=(-XX:Tier4InvocationThreshold=60000 -XX:Tier4CompileThreshold=60000)
      # They print their errors themselves, and to start the log takes as long as a short command.
      options+=(-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=WARN) ;;
    *)
      # These commands end before the second compiler's work would pay, and most of the first one's.
      options+=(-Xmx384m "${collector[@]}" -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4)
      # They handle no blocks. Without native ciphers, they also work if nothing can be unpacked into /tmp.
      options+=(-Dorg.bouncycastle.native.cpu_variant=java) ;;
  esac
  # A command's standard output may carry JSON or a disk, so Java's own messages must not go there.
  [ -n "$is_server" ] || options+=(-Xlog:disable -Xlog:all=warning:stderr -XX:+DisplayVMOutputToStderr)
  # An agent has few and large objects. With G1, it needs more memory, and more processor time at rest.
  if [ "${1-}" = region-agent ] && ((${#collector[@]})); then options+=("${collector[@]}" -Xms96m -Xmn32m); fi
  local temporary=/tmp
  # Root's doctor checks the services, which do not have root's TMPDIR.
  if [[ $chosen != *java.io.tmpdir* && "$EUID ${1-}" != "0 doctor" ]]; then temporary_directory; fi
  if [ "$temporary" != /tmp ]; then options+=(-Djava.io.tmpdir="$temporary"); fi
  # Reading must work on a machine whose disk is read-only or full. Imports would fill the memory with their files.
  case "${1-} ${2-}" in
    "region-agent "* | "image export" | "image serve" | "disk "*)
      if [[ $chosen != *java.io.tmpdir* ]] && ! has_room "$temporary" && has_room /dev/shm; then
        options+=(-Djava.io.tmpdir=/dev/shm)
      fi ;;
  esac
  # These commands act as the services' user for a while, who could replace native code that is unpacked meanwhile. In a
  # directory of root, such a library fails instead. The program deletes the directory.
  local private
  case "$EUID ${1-}" in
    "0 join" | "0 server" | "0 restore")
      if [[ $chosen != *java.io.tmpdir* ]] && private=$(mktemp -d "$temporary/sealift-XXXXXXXX" 2>/dev/null); then
        options+=(-Djava.io.tmpdir="$private" -Dsealift.private.tmpdir="$private")
      fi ;;
  esac
  # Here agents run under G1. In smaller regions, each block's buffer is a huge object that may start a collection.
  case "${1-}" in up | demo) options+=(-XX:G1HeapRegionSize=4m) ;; esac
  options+=("${permissions[@]}" "$headers")
  # shellcheck disable=SC2154 # The caller sets library.
  if [ -s "$library/sealift.jsa" ]; then
    # Java ignores an archive that does not fit its version or the jars. That is no error for the user.
    options+=(-XX:SharedArchiveFile="$library/sealift.jsa" -Xshare:auto -Xlog:disable '-Xlog:all=error,cds*=off,aot*=off:stderr')
  fi
}

# Sets the array path to Java's options for the class path of a command. Java searches all jars for optional classes and
# services, which takes a fifth of a short command's time. So commands that only call a cluster have the few jars that
# they need. The archive fits all class paths that begin with these jars.
class_path() {
  local IFS=: jars=("$library"/{sealift,picocli,jackson,slf4j,logback,bcprov,okhttp,okio,kotlin,commons-io}-*.jar)
  case "${1-}" in
    image | disk | job | operation | snapshot | key | status | region | agent | account | notify | resource-group | \
      context | login | version)
      # These compare and compress blocks, and unpack files.
      case "${2-}" in
        import | digest | sign | export | follow | serve | create) jars+=("$library"/{caffeine,hash4j,zstd-jni}-*.jar) ;;
      esac
      case "${2-}" in
        import | digest | sign | follow) jars+=("$library"/{commons-{codec,compress,lang3},xz}-*.jar) ;;
      esac ;;
    *) jars+=("$library/*") ;;
  esac
  path=(-cp "${jars[*]}")
}

# Saves the program's classes for faster starts.
archive_classes() {
  local archive=$library/sealift.jsa new=$library/.sealift.jsa.$$
  if [ -e "$archive" ] || [ ! -w "$library" ]; then return; fi
  (drop_foreign_options && write_archive "$new")
  # An empty file means that this Java cannot do it.
  [ -e "$new" ] || : >"$new"
  mv -f "$new" "$archive"
}

# Writes the archive of classes to a file, if this Java can.
write_archive() {
  local new=$1
  # Two steps, because only they archive old classes such as picocli's. The heap in the archive needs G1.
  # docs/dev/design/releases.md says why this is no AOT cache.
  class_path init
  # The archive fits only commands with the same permissions.
  # shellcheck disable=SC2154 # The caller sets java.
  "$java" "${permissions[@]}" -Xshare:off -XX:DumpLoadedClassList="$new.list" -XX:TieredStopAtLevel=1 \
    "${path[@]}" io.sealift.app.ClassTraining >/dev/null 2>&1 </dev/null || true
  class_path version
  "$java" -Xshare:dump -XX:SharedClassListFile="$new.list" -XX:SharedArchiveFile="$new" -XX:+UseG1GC "$headers" \
    "${permissions[@]}" "${path[@]}" >/dev/null 2>&1 </dev/null || true
  rm -f "$new.list"
}

# Runs a command of the program in place of this shell.
launch() {
  local options=()
  archive_classes
  java_options "$@"
  # Printed command lines call the program as the user does.
  if [ "$0" != "$(command -v sealift)" ]; then export SEALIFT_COMMAND=${0/#"$PWD"\//./}; fi
  launch_java io.sealift.app.Sealift "$@"
}

# Runs a main class with the array options in place of this shell.
launch_java() {
  local run=()
  # Libraries unpack native code into temporary files. No other user may change them.
  umask go-w
  # A program that a script starts in the background ignores SIGINT, and Java keeps that. A cluster must stop at it.
  if [ -n "$is_server" ] && env --default-signal=INT true 2>/dev/null; then
    run=(env --default-signal=INT)
  fi
  if [ -t 2 ]; then export SEALIFT_TERMINAL=1; fi
  # In place of a closed standard input, Java would read the first file that it opens itself.
  [ -e /dev/fd/0 ] || exec </dev/null
  # Java decodes file names by the locale. Under cron, systemd and ssh there often is none, which allows ASCII only.
  # The program recognizes a full disk by the system's message, which must be English. To ask for the encoding takes
  # time, and is seldom needed.
  case "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}" in
    C | POSIX | *.UTF-8 | *.utf8) export LC_ALL=C.UTF-8 ;;
    *)
      case "$(locale charmap 2>/dev/null)" in
        ANSI_X3.4-1968 | US-ASCII | UTF-8 | "") export LC_ALL=C.UTF-8 ;;
        *) export LC_CTYPE=${LC_ALL:-${LC_CTYPE:-$LANG}} LC_ALL='' LC_MESSAGES=C ;;
      esac ;;
  esac
  class_path "${2-}" "${3-}"
  # shellcheck disable=SC2086 # SEALIFT_JAVA_OPTS holds several words.
  exec "${run[@]}" "$java" "${options[@]}" ${SEALIFT_JAVA_OPTS:-} "${path[@]}" "$@"
}
