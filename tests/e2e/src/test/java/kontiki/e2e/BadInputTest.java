package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.e2e.fixture.Cluster;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.NamespaceHost;
import kontiki.e2e.fixture.Poll;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code up} rejects an unsuitable host, says why, and changes nothing. */
@Tag("cluster")
class BadInputTest {
  @RegisterExtension final Testbed testbed = new Testbed(NamespaceHost::new);
  private Host host;

  @BeforeEach
  void boot() {
    host = testbed.addHost("alpha");
  }

  @Test
  void aUserWhoIsNotRootIsRejected() {
    List<String> asNobody =
        LocalCommands.words("setpriv --reuid=nobody --regid=nogroup --clear-groups");
    assertRejected("not root", LocalCommands.concat(asNobody, up("--yes")));
  }

  @ParameterizedTest
  @ValueSource(ints = {6443, 2379})
  void aPortInUseIsReportedWithItsProcess(int port) {
    var server =
        new DetachedCommand(
            host, "server", LocalCommands.words("busybox httpd -f -p 127.0.0.1:" + port));
    Poll.within(10, () -> host.run("ss", "-ltn").succeeds(":" + port + " "));
    assertRejected(
        "port %d is in use by busybox \\(process %s\\)".formatted(port, server.pid()), up("--yes"));
  }

  @Test
  void aDiskThatIsTooSmallIsRejected() {
    host.shell("mkdir /var/lib/small; mount -t tmpfs -o size=64m tmpfs /var/lib/small").succeeds();
    assertRejected(
        "only \\d+ MiB are free for .*--data-dir", up("--yes", "--data-dir=/var/lib/small/data"));
  }

  @Test
  void anUnrelatedDirectoryIsNotUsedForData() {
    host.run("mkdir", "/var/lib/photos").succeeds();
    host.write("/var/lib/photos/notes.txt", "mine");
    assertRejected("is not a Kontiki data directory", up("--yes", "--data-dir=/var/lib/photos"));
    assertThat(host.run("ls", "-A", "/var/lib/photos").output()).isEqualTo("notes.txt");
  }

  @Test
  void missingPackagesAreListedAndNotInstalledWithoutYes() {
    // The overlay keeps the removal on this host.
    host.shell(
            """
            mkdir /run/upper /run/work
            mount -t overlay -o lowerdir=/usr/sbin,upperdir=/run/upper,workdir=/run/work sbin /usr/sbin
            rm /usr/sbin/conntrack
            """)
        .succeeds();
    assertRejected(
        "error: packages are missing: run again with --yes, or 'apt-get install conntrack'", up());
  }

  @Test
  void anInvalidKubeconfigIsReportedAndLeftUnchanged() {
    String kubeconfig = host.shell("mkdir ~/.kube; echo ~/.kube/config").output();
    host.write(kubeconfig, "not: [yaml");
    assertRejected("is not a valid kubeconfig .*it was not changed", up("--yes"));
    assertThat(host.read(kubeconfig)).isEqualTo("not: [yaml");
  }

  @Test
  void anUnknownIpFamilyIsRejected() {
    assertRejected("use ipv4, ipv6 or dual, or ipv6,ipv4", up("--ip-family=both"));
  }

  private List<String> up(String... flags) {
    return LocalCommands.concat(List.of(host.launcher(), "up", "--isolated"), flags);
  }

  private void assertRejected(String message, List<String> command) {
    List<String> before = Cluster.state(host);
    host.run(command).fails(message);
    Cluster.assertState(host, before);
    assertThat(host.exists(Host.DATA_DIR)).as("the data directory exists").isFalse();
  }
}
