package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Network;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what scenarios rely on in {@link GuestHost} and {@code tests/tools/guests/guest}. */
@Tag("long")
@Timeout(value = 50, unit = TimeUnit.MINUTES) // the first test may have to build the kernel
class GuestTest {
  private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  @Test
  void guestsReachEachOtherAndHaveNoRouteOut() {
    Host alpha = testbed.addHost("alpha");
    Host beta = testbed.addHost("beta");
    for (Host host : List.of(alpha, beta)) {
      host.shell("mkdir /www; cp /etc/hostname /www/index.html; busybox httpd -h /www").succeeds();
    }
    within(60, () -> alpha.curl("http://" + beta.address()).succeeds("^beta$"));
    within(60, () -> beta.curl("http://" + alpha.address()).succeeds("^alpha$"));

    assertThat(alpha.run("ls", "/sys/class/net").output().lines())
        .containsExactlyInAnyOrder("eth0", "lo");
    alpha.curl("http://" + Network.GATEWAY).fails("timed out|Failed to connect");
    assertThat(testbed.network().run("ip", "route").output().lines())
        .singleElement()
        .asString()
        .startsWith(Network.address(0) + "/24 dev " + Network.BRIDGE);
  }

  @Test
  void aRebootKeepsAllDataAndAPowerCutKeepsOnlySyncedData() {
    Host host = testbed.addHost("alpha");
    String noWriteback = "sysctl vm.dirty_writeback_centisecs=0; ";
    String firstBoot = host.read(BOOT_ID);
    host.shell(noWriteback + "echo before reboot >/var/lib/file").succeeds();
    host.reboot();
    assertThat(host.read(BOOT_ID)).isNotEqualTo(firstBoot);

    host.shell(noWriteback + "cd /var/lib; echo synced | tee -a file replaced; sync").succeeds();
    host.shell("cd /var/lib; echo new >new; mv new replaced; sync .; echo unsynced >>file")
        .succeeds();
    assertThat(host.read("/var/lib/file")).isEqualTo("before reboot\nsynced\nunsynced\n");
    host.powerOff();
    host.powerOn();
    assertThat(host.read("/var/lib/file")).isEqualTo("before reboot\nsynced\n");
    assertThat(host.read("/var/lib/replaced")).isEmpty();
  }

  @Test
  void aCommandHasItsOwnStreamsAndCannotChangeTheRepository() {
    Host host = testbed.addHost("alpha");
    String script = "cat; echo \"$0\" >&2; exit 7";
    Result result = host.run(Host.DEFAULT_TIMEOUT, "in", List.of("sh", "-c", script, "it's $a\nb"));
    assertThat(result).isEqualTo(new Result(result.command(), 7, "in", "it's $a\nb\n"));

    Path file = LocalCommands.ROOT.resolve("written-by-a-guest");
    host.write(file.toString(), "text");
    assertThat(host.read(file.toString())).isEqualTo("text");
    assertThat(file).doesNotExist();
  }

  @Test
  void aProcessCanUseMoreScatteredPagesThanTheHostMapsByDefault() {
    String readEverySecondPage =
        """
        $start = syscall(9, 0, 100_000 * 8192, 1, 0x22, -1, 0); # mmap: readable, private, anonymous
        $bytes .= unpack("P1", pack("Q", $start + $_ * 8192)) for 0 .. 99_999;
        print length $bytes;
        """;
    testbed.addHost("alpha").run("perl", "-e", readEverySecondPage).succeeds("^100000$");
  }

  @Test
  void aGuestThatCannotStartFailsWithItsConsole() throws IOException {
    GuestHost.prepare();
    Path disk = Files.write(testbed.directory().resolve("disk"), new byte[1 << 20]);
    Result result = LocalCommands.run("env", "DISK=" + disk, GuestHost.SCRIPT, "run", "true");
    result.fails("(?s)the guest did not start.*Unable to mount root fs");
    assertThat(result.exitCode()).isEqualTo(125);
  }

  @Test
  void killingTheCallerStopsTheGuest() throws IOException {
    GuestHost.prepare();
    Path log = testbed.directory().resolve("run.log");
    Process caller =
        new ProcessBuilder(GuestHost.SCRIPT, "run", "sh", "-c", "echo running; sleep 600")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    testbed.closeAfterTest(caller::destroyForcibly);
    within(330, () -> LocalCommands.run("cat", log.toString()).succeeds("^running$"));
    List<ProcessHandle> started = caller.descendants().toList();
    assertThat(started).anyMatch(one -> one.info().command().orElse("").endsWith("/linux"));

    caller.destroyForcibly();
    // A zombie has no command.
    within(60, () -> assertThat(started).noneMatch(one -> one.info().command().isPresent()));
  }
}
