package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the store on real directories. The content of each volume is its first handle. */
class DeletedVolumeStoreTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final String NEW = handle(9999);

  private final SteppingClock clock = new SteppingClock();
  @TempDir private Path directory;
  private Path disks;
  private DeletedVolumeStore store;

  @BeforeEach
  void setUp() throws IOException {
    disks = Files.createDirectory(directory.resolve("disks"));
    restart(DAY);
  }

  private void restart(Duration maxAge) throws IOException {
    NodeDiskDriver.open(disks, new LinuxMounter(), _ -> Optional.empty());
    store = DeletedVolumeStore.open(disks, maxAge, clock);
  }

  private static String handle(int number) {
    return "pvc-%08d".formatted(number);
  }

  private static VolumeOwner owner(String namespaceUid, String size) {
    String pvc = "{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"%s\"}}}}".formatted(size);
    return new VolumeOwner(namespaceUid, Json.parseObject(pvc));
  }

  private void delete(int number, String namespaceUid) throws IOException {
    delete(number, namespaceUid, Long.MAX_VALUE);
  }

  private void delete(int number, String namespaceUid, long quotaBytes) throws IOException {
    Path volume = Files.createDirectory(disks.resolve(handle(number)));
    Files.writeString(volume.resolve("file"), handle(number));
    store.keep(handle(number), owner(namespaceUid, "1Ki"), quotaBytes);
    clock.advance(Duration.ofSeconds(1));
  }

  private List<String> listed(String namespaceUid) throws IOException {
    return store.list(namespaceUid).stream().map(each -> each.stringOrEmpty("volume")).toList();
  }

  private long volumesOnDisk() throws IOException {
    try (Stream<Path> files = Files.walk(disks)) {
      return files.filter(each -> each.endsWith("file")).count();
    }
  }

  private Path onlyEntry() throws IOException {
    return DirectoryListing.of(disks.resolve(DeletedVolumeStore.DIRECTORY)).getFirst();
  }

  @Test
  void restoresOnceAfterRestartAndRepeatsSafely() throws IOException {
    delete(1, "shop");
    store.keep(handle(1), owner("shop", "1Ki"), Long.MAX_VALUE);
    assertThat(disks.resolve(handle(1))).doesNotExist();
    restart(DAY);
    assertThat(listed("shop")).containsExactly(handle(1));

    assertThat(store.restore(handle(1), NEW, owner("shop", "1Ki"))).isTrue();
    restart(DAY);
    assertThat(store.restore(handle(1), NEW, owner("shop", "1Ki"))).isTrue();
    store.deleteExpired();
    assertThat(disks.resolve(NEW + "/file")).hasContent(handle(1));
    assertThat(disks.resolve(DeletedVolumeStore.DIRECTORY)).isEmptyDirectory();
    assertThatThrownBy(() -> store.restore(handle(1), handle(2), owner("shop", "1Ki")))
        .hasMessageContaining("no such deleted volume");
  }

  @Test
  void otherNamespacesAndSmallerPvcsGetNothing() throws IOException {
    delete(1, "shop");
    assertThat(listed("other")).isEmpty();
    assertThat(store.purge(handle(1), "other")).isFalse();
    for (String namespaceUid : List.of("other", "")) {
      assertThatThrownBy(() -> store.restore(handle(1), NEW, owner(namespaceUid, "1Ki")))
          .hasMessageContaining("no such deleted volume");
    }
    assertThatThrownBy(() -> store.restore(handle(1), NEW, owner("shop", "1023")))
        .hasMessageContaining("request at least 1Ki");
    assertThat(disks.resolve(NEW)).doesNotExist();
    assertThat(listed("")).containsExactly(handle(1));
  }

  @Test
  void expiresAfterMaxAgeAndAtOnceIfTurnedOff() throws IOException {
    delete(1, "shop");
    delete(2, "shop");
    clock.advance(DAY.minusSeconds(2));
    assertThat(listed("shop")).containsExactly(handle(2));
    assertThatThrownBy(() -> store.restore(handle(1), NEW, owner("shop", "1Ki")))
        .hasMessageContaining("no such deleted volume");
    store.deleteExpired();
    assertThat(volumesOnDisk()).isEqualTo(1);

    restart(Duration.ZERO);
    store.deleteExpired();
    assertThat(volumesOnDisk()).isZero();
    delete(3, "shop");
    assertThat(disks.resolve(handle(3))).as("left for the driver to delete").exists();
  }

  @Test
  void purgeSurvivesCrashBeforeTheFilesAreDeleted() throws IOException {
    delete(1, "shop");
    assertThat(store.purge(handle(1), "shop")).isTrue();
    restart(DAY);
    assertThat(listed("")).isEmpty();
    store.deleteExpired();
    assertThat(volumesOnDisk()).isZero();
  }

  @Test
  void crashBetweenRecordAndRenameLosesNothing() throws IOException {
    delete(1, "shop");
    Files.move(onlyEntry().resolve("data"), disks.resolve(handle(1)));
    restart(DAY);
    assertThat(listed("")).isEmpty();
    store.keep(handle(1), owner("shop", "1Ki"), Long.MAX_VALUE);
    store.deleteExpired();
    assertThat(listed("")).containsExactly(handle(1));
    assertThat(volumesOnDisk()).isEqualTo(1);
  }

  @Test
  void damagedRecordAffectsOnlyItsVolume() throws IOException {
    delete(1, "shop");
    Files.writeString(onlyEntry().resolve("record.json"), "{");
    delete(2, "shop");
    Path backup = Files.createDirectory(disks.resolve(".restore-1"));
    restart(DAY);
    store.deleteExpired();
    assertThat(listed("")).containsExactly(handle(2));
    assertThat(volumesOnDisk()).isEqualTo(1);
    assertThat(backup).exists();
  }

  @Test
  void namespaceKeepsItsNewestVolumesWithinItsQuota() throws IOException {
    delete(1, "other");
    for (int i = 2; i <= 4; i++) {
      delete(i, "shop", 2048);
    }
    assertThat(listed("")).containsExactly(handle(1), handle(3), handle(4));
    delete(5, "shop", 0);
    assertThat(listed("")).containsExactly(handle(1), handle(5));
  }

  @Test
  void floodIsBoundedAndSparesOtherNamespaces() throws IOException {
    delete(0, "quiet");
    int count = DeletedVolumeStore.MAX_PER_NAMESPACE + 1;
    for (int i = 1; i <= count; i++) {
      delete(i, "flood");
    }
    assertThat(listed("flood")).hasSize(count - 1).doesNotContain(handle(1));
    for (int i = 0; i < DeletedVolumeStore.MAX_PER_NODE; i++) {
      delete(1000 + i, "flood-" + i / 16);
    }
    store.deleteExpired();
    assertThat(volumesOnDisk()).isEqualTo(DeletedVolumeStore.MAX_PER_NODE);
    assertThat(listed("quiet")).containsExactly(handle(0));
  }

  @Test
  void freesDiscardedThenOldestAndOnlyOnItsFileSystem() throws IOException {
    for (int i = 3; i >= 1; i--) {
      delete(i, "shop");
    }
    restart(DAY);
    store.purge(handle(2), "");
    assertThat(store.freeOldest(Path.of("/proc"))).isFalse();
    assertThat(store.freeOldest(directory)).isTrue();
    assertThat(listed("")).containsExactly(handle(3), handle(1));
    assertThat(store.freeOldest(directory)).isTrue();
    assertThat(listed("")).containsExactly(handle(1));
    assertThat(volumesOnDisk()).isEqualTo(1);
    assertThat(store.freeOldest(directory)).isTrue();
    assertThat(store.freeOldest(directory)).isFalse();
  }

  @Test
  void restoreWaitsUntilTheOldPodHasUnmounted() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    Mounter mounts = new LinuxMounter();
    Path target = Files.createDirectory(directory.resolve("pod"));
    mounts.bind(Files.createDirectory(disks.resolve(handle(1))), target);
    try {
      store.keep(handle(1), owner("shop", "1Ki"), Long.MAX_VALUE);
      assertThat(store.restore(handle(1), NEW, owner("shop", "1Ki"))).isFalse();
    } finally {
      mounts.unmountBelow(target);
    }
    assertThat(store.restore(handle(1), NEW, owner("shop", "1Ki"))).isTrue();
  }

  @Test
  void fullFileSystemOfItsOwnIsFreed() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    ShellRunner.run(directory, "mount -t tmpfs -o size=1m tmpfs disks");
    try {
      delete(1, "shop");
      Files.createDirectory(disks.resolve(handle(2)));
      ShellRunner.run(disks, "cat /dev/zero >%s/full || true".formatted(handle(2)));
      store.keep(handle(2), owner("shop", "1Ki"), Long.MAX_VALUE);
      assertThat(disks.resolve(handle(2))).as("left for the driver to delete").exists();
      store.sync(directory);
      assertThat(listed("")).isEmpty();
    } finally {
      new LinuxMounter().unmountBelow(disks);
    }
  }
}
