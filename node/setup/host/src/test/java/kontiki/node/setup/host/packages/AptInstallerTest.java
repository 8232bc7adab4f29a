package kontiki.node.setup.host.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real apt and dpkg, with their configuration, repository and root in one directory. */
class AptInstallerTest {
  private static final Path CHECKOUT = Path.of(System.getProperty("kontiki.root"));

  /** Docker CE's containerd.io is installed, and conflicts with the repository's containerd. */
  private static final String SET_UP =
      """
      mkdir -p repo etc/apt.conf.d etc/preferences.d var/lib/dpkg state/lists/partial cache/archives/partial log
      build() {
        mkdir -p $1/DEBIAN && chmod 755 $1/DEBIAN
        printf "Package: $1\\nVersion: 1\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n$2" >$1/DEBIAN/control
        dpkg-deb -Znone --build $1 repo/$1.deb
        cat $1/DEBIAN/control >>repo/Packages
        printf 'Filename: %s\\nSize: %s\\nSHA256: %.64s\\n\\n' $1.deb $(stat -c %s repo/$1.deb) "$(sha256sum repo/$1.deb)" >>repo/Packages
      }
      build conntrack ''
      build containerd ''
      build containerd.io 'Conflicts: containerd\\n'
      echo "deb [trusted=yes] file:$PWD/repo ./" >etc/sources.list
      cat >apt.conf <<END
      Dir { Etc "$PWD/etc"; State "$PWD/state"; Cache "$PWD/cache"; Log "$PWD/log"; };
      Dir::State::status "$PWD/var/lib/dpkg/status";
      DPkg::Options { "--root=$PWD"; "--log=$PWD/log/dpkg"; "--force-not-root"; "--force-unsafe-io"; };
      END
      PATH=$PATH:/usr/sbin:/sbin dpkg --root="$PWD" --log=log/dpkg --force-not-root --install repo/containerd.io.deb
      """;

  @TempDir Path root;
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void setUp() throws Exception {
    assertThat(run("sh", "-ec", SET_UP)).endsWith("exit 0");
  }

  @Test
  void neverRemovesAConflictingPackage() throws IOException {
    assertThatThrownBy(() -> installer(warnings::add).install(List.of("containerd")))
        .hasMessageContaining("Packages need to be removed but remove is disabled");
    assertThat(installed()).containsExactly("containerd.io");
  }

  @Test
  void installsDespiteADeadRepository() throws Exception {
    addDeadRepository();
    installer(warnings::add).install(List.of("conntrack"));
    assertThat(installed()).contains("conntrack");
    assertThat(warnings).singleElement().asString().contains("dead stable Release");
  }

  @Test
  void waitsForTheLockAndForbidsServicesOnlyForItself() throws Exception {
    Files.writeString(
        root.resolve("apt.conf"),
        "DPkg::Post-Invoke { \"%s; echo $? >%s/code\"; };\n".formatted(policy(), root),
        APPEND);
    try (FileChannel file =
        FileChannel.open(root.resolve("var/lib/dpkg/lock-frontend"), CREATE, WRITE)) {
      FileLock lock = file.lock();
      installer(
              warning -> {
                assertThat(warning).contains("waits up to 10 minutes");
                try {
                  assertThat(askPolicy(policy(), "start")).isZero();
                  lock.release();
                } catch (IOException failure) {
                  throw new UncheckedIOException(failure);
                }
              })
          .install(List.of("conntrack"));
    }
    assertThat(installed()).contains("conntrack");
    assertThat(root.resolve("code")).hasContent("101");
    assertThat(policy()).doesNotExist();
  }

  @Test
  void aPolicyThatACrashLeavesIsHarmlessAndRemovedLater() throws Exception {
    Path left = root.resolve("left");
    Files.writeString(
        root.resolve("apt.conf"),
        "DPkg::Post-Invoke { \"cp -p %s %s\"; };\n".formatted(policy(), left),
        APPEND);
    installer(warnings::add).install(List.of("conntrack"));

    assertThat(askPolicy(left, "restart")).isZero();
    assertThat(askPolicy(left, "(start)")).as("for a disabled service").isEqualTo(101);
    AptInstaller.removePolicy(left);
    assertThat(left).doesNotExist();
  }

  @Test
  void theAdministratorsPolicyStays() throws Exception {
    Files.writeString(policy(), "#!/bin/sh\nexit 101\n");
    installer(warnings::add).install(List.of("conntrack"));
    assertThat(policy()).hasContent("#!/bin/sh\nexit 101\n");
  }

  private static int askPolicy(Path policy, String action) throws IOException {
    return CommandRunner.tryRun("", List.of(policy.toString(), "ssh", action)).exitCode();
  }

  @Test
  void scriptAcceptsProgramsOfOtherPackagesAndRemovesNothing() throws Exception {
    addDeadRepository();
    String script = CHECKOUT.resolve("tests/tools/installing/packages").toString();
    assertThat(run(script, "containerd=sh", "conntrack=/missing")).endsWith("exit 0");
    assertThat(run(script, "containerd=missing")).contains("remove is disabled").endsWith("exit 1");
    assertThat(installed()).containsExactlyInAnyOrder("conntrack", "containerd.io");
  }

  @Test
  void noScriptOrPageLetsAptRemovePackages() throws Exception {
    String search =
        """
        cd "$0" && grep -rIE '^[^#`]*\\bapt(-get)? (-\\S+ )*install\\b' .ci .github docs README.md tests/tools node/distribution/*ing |
          grep -vE -e '--no-remove|^tests/tools/installing/packages:|fails_cleanly|echo '
        """;
    assertThat(run("sh", "-c", search, CHECKOUT.toString())).isEqualTo("exit 1");
  }

  private Path policy() {
    return root.resolve("policy-rc.d");
  }

  private AptInstaller installer(Consumer<String> onWarning) {
    return new AptInstaller(policy(), Map.of("APT_CONFIG", root + "/apt.conf"), onWarning);
  }

  private void addDeadRepository() throws IOException {
    Files.writeString(
        root.resolve("etc/sources.list"), "deb file:" + root + "/dead stable main\n", APPEND);
  }

  private List<String> installed() throws IOException {
    return Files.readAllLines(root.resolve("var/lib/dpkg/status")).stream()
        .filter(line -> line.startsWith("Package: "))
        .map(line -> line.substring("Package: ".length()))
        .toList();
  }

  /** Returns the output, followed by the exit code. */
  private String run(String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(root.toFile());
    builder.environment().putAll(Map.of("APT_CONFIG", root + "/apt.conf", "LC_ALL", "C"));
    builder.environment().put("POLICY_RC_D", policy().toString());
    Process process = builder.redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8) + "exit " + process.waitFor();
  }
}
