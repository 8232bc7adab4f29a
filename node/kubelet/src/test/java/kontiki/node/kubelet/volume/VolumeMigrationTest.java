package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.runtime.VolumeLocation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves the volumes of release 1.1.0 on real file systems, with a crash after each step. */
class VolumeMigrationTest {
  private static final List<String> FILES =
      List.of("pvc-1/file", ".gone-kept/pvc-2-7/data/file", ".project-pvc-1", ".missing-pvc-3");

  private final LinuxMounter mounts = new LinuxMounter();

  @TempDir private Path directory;
  private Path node;
  private VolumeLocation location;

  /** How a node can be set up. Each script runs in the node's directory. */
  enum Layout {
    DIRECTORY("mkdir kubelet/disks"),
    EMPTY_DIRECTORY_IN_THE_WAY("mkdir kubelet/disks volumes"),
    ABSOLUTE_LINK("mkdir disk; ln -s \"$PWD/disk\" kubelet/disks"),
    RELATIVE_LINK("mkdir disk; ln -s ../disk kubelet/disks"),
    ROOT_MOUNTED_ON_ITSELF("mkdir kubelet/disks; mount --bind kubelet kubelet"),
    MOUNT("mkdir disk kubelet/disks; mount -t tmpfs disk disk; mount --bind disk kubelet/disks"),
    MOUNT_OVER_OLD_COPY(
        "mkdir -p disk kubelet/disks/pvc-1; echo stale >kubelet/disks/pvc-1/file;"
            + " mount -t tmpfs disk disk; mount --bind disk kubelet/disks");

    private final String script;

    Layout(String script) {
      this.script = script;
    }

    boolean isOwnDisk() {
      return this == MOUNT || this == MOUNT_OVER_OLD_COPY;
    }
  }

  @AfterEach
  void unmount() throws IOException {
    mounts.unmountBelow(directory);
  }

  @ParameterizedTest
  @EnumSource
  void continuesAfterCrashAtEachStep(Layout layout) throws Exception {
    for (boolean reboots : List.of(false, true)) {
      for (int steps = 0; ; steps++) {
        createNode(layout.script);
        fill(location.inside());
        boolean isComplete = runUntilCrash(steps);
        assertHasFiles(location.current());
        if (reboots && layout.isOwnDisk()) {
          mounts.unmountBelow(location.outside());
          mounts.unmountBelow(location.inside());
          // systemd creates the mount points of fstab.
          mounts.bind(node.resolve("disk"), Files.createDirectories(location.inside()));
        }

        migrate();

        assertThat(location.current()).isEqualTo(node.resolve("volumes"));
        if (layout.isOwnDisk()) {
          assertThat(location.inside()).isEmptyDirectory();
        } else {
          assertHasFiles(location.inside());
        }
        shell("rm -rf kubelet/*");
        assertHasFiles(location.current());
        assertThat(migrate()).isEmpty();
        assertHasFiles(location.current());
        if (isComplete) {
          break;
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void runningPodsKeepTheirVolumes(Layout layout) throws Exception {
    assumeRoot();
    createNode(layout.script);
    fill(location.inside());
    Path inPod = Files.createDirectories(node.resolve("kubelet/pods/1/mount"));
    mounts.bind(location.inside().resolve("pvc-1"), inPod);

    migrate();

    Files.writeString(inPod.resolve("later"), "row");
    assertThat(node.resolve("volumes/pvc-1/later")).hasContent("row");
  }

  @ParameterizedTest
  @EnumSource(names = {"DIRECTORY", "MOUNT"})
  void otherUsersNeverReachTheVolumes(Layout layout) throws Exception {
    createNode(layout.script);
    fill(location.inside());
    while (!runUntilCrash(1)) {
      if (VolumeLocation.hasEntries(location.outside())) {
        assertIsPrivate(location.outside());
      }
    }
    assertIsPrivate(location.outside());
  }

  @Test
  void newNodeStartsOutside() throws Exception {
    createNode("true");
    assertThat(location.current()).isEqualTo(node.resolve("volumes"));
    assertThat(migrate()).isEmpty();
    assertThat(Files.readSymbolicLink(location.inside())).hasToString("../volumes");
    assertIsPrivate(location.current());

    Files.delete(location.outside());
    assertThat(migrate()).isEmpty();
    assertThat(location.inside()).isEmptyDirectory();
  }

  @Test
  void standaloneKubeletGetsDirectoryThatItsNameDoesNotMatch() throws Exception {
    location = new VolumeLocation(directory.resolve("lib/kubelet"));
    fill(location.inside());
    migrate();
    ShellRunner.run(directory, "rm -rf lib/kubelet*");
    assertHasFiles(directory.resolve("lib/kontiki-kubelet-volumes"));
  }

  @Test
  void refusesToStartWithoutItsDisk() throws Exception {
    createNode(Layout.MOUNT.script);
    fill(location.inside());
    assertThat(migrate()).singleElement().asString().contains("change the path in /etc/fstab");

    shell("umount volumes");
    assertThatThrownBy(this::migrate).hasMessageContaining("is not mounted: mount it on");
    shell("rm -rf kubelet/*");
    assertThatThrownBy(this::migrate).hasMessageContaining("is not mounted: mount it on");

    shell("mount --bind disk volumes");
    assertThat(migrate()).isEmpty();
    assertHasFiles(location.current());
  }

  @Test
  void leavesMountPointOfFstabUntilItsDiskIsMounted() throws Exception {
    createNode("mkdir kubelet/disks; ln -s kubelet link");
    String entry = "/dev/sdb\t" + node.resolve("link/disks") + "/ ext4 nofail 0 2\n";
    Path fstab = Files.writeString(node.resolve("fstab"), "\n" + entry);
    assertThatThrownBy(new VolumeMigration(location, mounts, fstab)::run)
        .hasMessageContaining("is not mounted: mount it on " + location.inside());
    assertThat(location.outside()).doesNotExist();

    Files.writeString(fstab, "#" + entry);
    assertThat(new VolumeMigration(location, mounts, fstab).run()).isEmpty();
  }

  @Test
  void refusesToStartWithoutTheTargetOfItsLink() throws Exception {
    createNode("ln -s \"$PWD/disk\" kubelet/disks");
    assertThatThrownBy(this::migrate).hasMessageContaining("volumes are missing");
    shell("mkdir disk");
    migrate();
    shell("rmdir disk; rm -rf kubelet/*");
    assertThatThrownBy(this::migrate).hasMessageContaining("volumes are missing");
  }

  @ParameterizedTest
  @EnumSource(names = {"DIRECTORY", "RELATIVE_LINK", "MOUNT"})
  void changesNothingIfBothPlacesHaveVolumes(Layout layout) throws Exception {
    createNode(layout.script);
    fill(location.inside());
    fill(location.outside());
    assertThatThrownBy(this::migrate).hasMessageContaining("are in use for volumes");
    assertHasFiles(location.inside());
    assertHasFiles(location.outside());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mount -t tmpfs disk kubelet",
        "mkdir disk; mount --bind disk kubelet",
        "mkdir -p kubelet/disks/pvc-1; mount -t tmpfs disk kubelet/disks/pvc-1",
        "mkdir volumes; mount -t tmpfs disk volumes",
        "mkdir kubelet/data; ln -s data kubelet/disks"
      })
  void keepsUsingVolumesThatCannotBeRenamedAndSaysSo(String script) throws Exception {
    createNode(script);
    fill(location.inside());
    for (int start = 0; start < 2; start++) {
      assertThat(migrate()).singleElement().asString().contains("would delete the volumes");
      assertHasFiles(location.current());
    }
  }

  private void createNode(String script) throws Exception {
    if (script.contains("mount")) {
      assumeRoot();
    }
    node = Files.createTempDirectory(Files.createDirectories(directory.resolve("nodes")), "n");
    location = new VolumeLocation(Files.createDirectory(node.resolve("kubelet")));
    shell(script);
  }

  /** Returns whether the migration needed fewer steps. */
  private boolean runUntilCrash(int steps) throws IOException {
    VolumeMigration migration = new VolumeMigration(location, mounts);
    for (int i = 0; i < steps; i++) {
      Optional<VolumeMigration.Step> step = migration.next();
      if (step.isEmpty()) {
        return true;
      }
      step.get().action().run();
    }
    return false;
  }

  private List<String> migrate() throws IOException {
    return new VolumeMigration(location, mounts).run();
  }

  private void shell(String script) throws Exception {
    ShellRunner.run(node, script);
  }

  private static void fill(Path volumes) throws IOException {
    for (String name : FILES) {
      Path file = volumes.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, name);
    }
  }

  private static void assertHasFiles(Path volumes) {
    FILES.forEach(name -> assertThat(volumes.resolve(name)).hasContent(name));
  }

  private static void assertIsPrivate(Path volumes) throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(volumes)))
        .isEqualTo("rwx------");
  }

  private static void assumeRoot() {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
  }
}
