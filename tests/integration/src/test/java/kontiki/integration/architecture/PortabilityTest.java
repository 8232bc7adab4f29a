package kontiki.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps system-dependent calls out of the code that also runs on macOS and Windows. */
class PortabilityTest {
  private static final Pattern PORTABLE_CLASS =
      Pattern.compile(
          "kontiki/(base/(?!platform/)|pki/|kvstore/|orchestrator/|bench/|node/(host|reach)/"
              + "|node/setup/(cli/(envtest|container)/|spec/UserKubeconfig)).*[.]class");

  private static final Pattern SYSTEM_DEPENDENT =
      Pattern.compile(
          String.join(
              "|",
              "Files\\.([gs]etPosixFilePermissions|create(Symbolic)?Link)",
              "PosixFilePermissions\\.asFileAttribute|PosixFileAttribute(s|View)|OwnerOnly\\.FILE",
              "SecureDirectoryStream|UnixSystem|sun/misc/Signal|foreign/Linker|channel/epoll",
              "^/(proc|sys)\\b|^/dev/(null|tty|std|fd|pts|u?random)|^(unix|posix):[a-z]+$",
              "^(os\\.name|setsid|xdg-open|getent|stty)$"));

  /** Each reviewed use, as CLASS USE, and why other systems do not need it. */
  private static final List<String> REVIEWED =
      List.of(
          // They fall back to NIO and the JDK's TLS.
          "EventLoops channel/epoll",
          "LingeringClose channel/epoll",
          "PeerSignatureAlgorithms foreign/Linker",
          // Other systems notice a dead peer with TCP keepalive alone.
          "ChannelMonitor channel/epoll",
          "LinuxSocket /proc",
          "LinuxSocket foreign/Linker",
          // Only for systemd, glibc's locales and sudo on Linux.
          "SystemdNotifier channel/epoll",
          "CallerLocale foreign/Linker",
          "UserKubeconfigLocator getent",
          "UserKubeconfigLocator /proc",
          // Only the commands of a node use them.
          "OomScoreAdj /proc",
          "OwnerOnly PosixFilePermissions.asFileAttribute",
          "OwnerOnly OwnerOnly.FILE",
          "PkiDirectory Files.createSymbolicLink",
          // Only for --wal-dir.
          "RaftLogDirectory Files.createSymbolicLink",
          // It copies the file where a link fails.
          "StoppedMemberCopy Files.createLink",
          // Names that are only printed or compared.
          "EtcdVersion os.name",
          "ProjectFiles /dev/std",
          // Their commands call Platform.requireLinux.
          "CpuSample /proc",
          "LocalProcess /proc",
          "MeasuredServer /proc",
          "StepMeter /proc");

  @Test
  void systemDependentCallsGoThroughPlatform() throws IOException {
    Set<String> uses = new TreeSet<>();
    for (ModuleGraph.Module module : ModuleGraph.MODULES) {
      try (Stream<Path> files = Files.walk(module.classes())) {
        for (Path file : files.toList()) {
          if (PORTABLE_CLASS.matcher(module.classes().relativize(file).toString()).matches()) {
            addUses(file, uses);
          }
        }
      }
    }
    assertThat(uses)
        .as("uses that belong in kontiki.base.platform")
        .containsExactlyInAnyOrderElementsOf(REVIEWED);
  }

  private static void addUses(Path classFile, Set<String> uses) throws IOException {
    String name = classFile.getFileName().toString().replaceFirst("[$.].*", "");
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
      String text =
          switch (entry) {
            case MemberRefEntry member -> member.owner().asInternalName() + "." + member.name();
            case ClassEntry type -> type.asInternalName();
            case StringEntry string -> string.stringValue();
            default -> "";
          };
      SYSTEM_DEPENDENT.matcher(text).results().forEach(use -> uses.add(name + " " + use.group()));
    }
  }
}
