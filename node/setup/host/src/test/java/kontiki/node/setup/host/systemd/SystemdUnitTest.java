package kontiki.node.setup.host.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the real systemctl on the packaged unit, in a directory that stands in for the host's root.
 */
class SystemdUnitTest {
  @TempDir Path root;

  @Test
  void unitStartsTheSingleHostClusterThatWasStartedLast() throws IOException {
    SystemdUnit service = new SystemdUnit(root);
    var standard = new ClusterDataDirLayout(ClusterDataDirLayout.DEFAULT_ROOT);
    var custom = new ClusterDataDirLayout(Path.of("/srv/cluster"));
    Path dropIns = root.resolve("etc/systemd/system/kontiki.service.d");
    assertThat(service.startsOtherThan(standard)).isFalse();
    assertThat(service.startsOtherThan(custom)).isTrue();

    service.bind(custom);
    assertThat(dropIns.resolve("machine.conf"))
        .content()
        .contains("RequiresMountsFor=/srv/cluster", "--data-dir /srv/cluster");
    assertThat(service.startsOtherThan(standard)).isTrue();
    assertThat(service.hasSingleHostDropIn(custom)).isTrue();
    assertThat(service.hasSingleHostDropIn(standard)).isFalse();
    assertThat(service.isBoundTo(custom) || service.isEnabledFor(custom)).isFalse();

    Path wanted = Files.createDirectory(dropIns.resolveSibling("multi-user.target.wants"));
    Files.createSymbolicLink(wanted.resolve("kontiki.service"), Path.of("unit"));
    assertThat(service.isEnabledFor(custom)).isTrue();
    assertThat(service.isEnabledFor(standard)).isFalse();

    service.bind(standard);
    assertThat(dropIns).doesNotExist();
    assertThat(service.isEnabledFor(standard)).isTrue();
  }

  @Test
  void unitStaysEnabledUntilReset() throws IOException {
    Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemctl")), "no systemctl here");
    SystemdUnit service = new SystemdUnit(root);
    ClusterDataDirLayout layout = new ClusterDataDirLayout(Path.of("/srv/cluster"));
    Path units = Files.createDirectories(root.resolve("usr/lib/systemd/system"));
    Files.createDirectories(root.resolve("run/systemd/system"));
    assertThat(service.isAvailable()).isFalse();
    assertThatThrownBy(() -> service.enable(layout)).isInstanceOf(IOException.class);

    Files.copy(
        Path.of(System.getProperty("kontiki.root"), "node/distribution/packaging/kontiki.service"),
        units.resolve("kontiki.service"));
    assertThat(service.isAvailable()).isTrue();
    assertThat(service.enable(layout)).isTrue();
    assertThat(service.enable(layout)).isFalse();
    Path wanted = root.resolve("etc/systemd/system/multi-user.target.wants/kontiki.service");
    Path dropIns = root.resolve("etc/systemd/system/kontiki.service.d");
    assertThat(wanted).isSymbolicLink();
    assertThat(dropIns.resolve("machine.conf"))
        .content()
        .contains("ConditionPathExists=/srv/cluster/cluster.json", "--data-dir /srv/cluster");

    // As after a crash between writing the drop-in and enabling the unit.
    Files.delete(wanted);
    assertThat(service.enable(layout)).as("after the user has disabled it").isFalse();
    Files.createFile(dropIns.resolve("enabling"));
    assertThat(service.enable(layout)).isTrue();
    assertThat(wanted).isSymbolicLink();
    assertThat(dropIns.resolve("enabling")).doesNotExist();

    service.disable();
    assertThat(Files.isSymbolicLink(wanted)).isFalse();
    assertThat(dropIns).doesNotExist();
  }
}
