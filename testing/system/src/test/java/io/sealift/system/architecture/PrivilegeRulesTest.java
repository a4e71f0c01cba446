package io.sealift.system.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps the rules of decision 0040 in the package {@code privilege}. Read it before you extend a
 * list.
 */
@Tag("gate")
class PrivilegeRulesTest {
  /** The classes of commands that open paths themselves, after the reason why root may do that. */
  private static final String CHECKED =
      """
      from OpenedFile: Checksum DiskFile DiskSource ImageInspector JoinedParts ServedInput VmLock
      from PathConverter: ExportOutput NewDisks OutputDevice PartialDisk ReplacedFile SocketFile
      from PathConverter: DemoCommand DemoImage DemoStory TrialAccess VmDiskFile
      after RootPaths: ClusterFinder ClusterSignal JoinedLogin KafkaOptions SavedSites
      after RootPaths: Download DownloadDirectory NativeCodeCheck PartialFile
      in the checked cache: FollowCache Hook ImageFollow Incus Registry TarFile
      in a checked site, or as its user: BrokerStorage FreePort JournalPart KnownAddresses
      in a checked site, or as its user: MachineLayout Role SavedFiles SettingsFile
      new temporary files: PrivateNbdServer QemuImg StoreChange StoredBackups Workspace
      in /etc, /proc or /sys: BlockDevice DoctorCommand FollowTimers HostName Outage OwnRegion
      in /etc, /proc or /sys: ProxmoxFiles SystemServices
      in the build or installation: BillOfMaterials ClassTraining ManPages
      """;

  /**
   * Returns the top-level classes of the product that use a member, given as {@code Class.member}.
   */
  private static Stream<String> usersOf(String members, String packages) {
    return ArchitectureTest.ALL.stream()
        .filter(type -> type.getPackageName().matches("io.sealift." + packages))
        .filter(
            type ->
                type.getAccessesFromSelf().stream()
                    .map(PrivilegeRulesTest::name)
                    .anyMatch(name -> name.matches(members)))
        .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""));
  }

  private static Stream<String> usersOf(String members) {
    return usersOf(members, "(?!benchmark).*");
  }

  private static String name(JavaAccess<?> access) {
    return access.getTargetOwner().getSimpleName() + "." + access.getName();
  }

  @Test
  void onlyOneClassPreparesPrograms() {
    assertThat(usersOf("ProcessBuilder.(<init>|command)|Runtime.exec"))
        .containsOnly("Subprocesses");
  }

  @Test
  void ownersAndModesChangeOnlyAtCheckedPaths() {
    assertThat(
            usersOf(
                "Files?.set(Owner|Attribute|PosixFilePermissions|\\w+able)|\\w+AttributeView.set(Owner|Group|Permissions|Acl)"))
        .containsOnly(
            "ServiceUser",
            "AtomicFile", // This one and the next two ask RootPaths first.
            "Directories",
            "NativeCodeCheck",
            "ReplacedFile", // This one and the next have their paths from PathConverter.
            "SocketFile",
            "NewLogin"); // Standard output, which is open already.
  }

  /** The set-up acts as the user of the services, except in these classes. */
  @Test
  void fewClassesReturnToRoot() {
    assertThat(usersOf("ActingUser.(asRoot|enterRoot)"))
        .containsOnly(
            "ActingUser",
            "Subprocesses",
            "JoinCommand", // This one and the next: root's login.
            "ServerInit",
            "MachineLayout", // Settings, and directories below those of root.
            "PasswordCommand", // The credentials of systemd.
            "RestoreRun", // This one and the next: the backups that the user has named.
            "SealedBackup",
            "SystemServices", // This one and the next: systemd.
            "SystemTools");
  }

  /** All others use AtomicFile, Directories and OpenedFile, which ask RootPaths. */
  @Test
  void commandsOpenOnlyCheckedPathsThemselves() {
    assertThat(
            usersOf(
                "Files.(new\\w+(Stream|Channel|Reader|Writer)|read(All\\w+|String)|write\\w*|lines|copy|move|delete\\w*|create\\w+)|FileChannel.open|RandomAccessFile.<init>",
                "(cli|client|app)\\b.*"))
        .containsOnly(CHECKED.replaceAll(".*: ", "").split("\\s+"));
  }
}
