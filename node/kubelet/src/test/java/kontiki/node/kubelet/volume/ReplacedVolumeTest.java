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
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.volume.ReplacedVolume.Cause;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the store of deleted volumes keeps replaced data, on real directories. */
class ReplacedVolumeTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final VolumeOwner SHOP = new VolumeOwner("shop", new JsonObject());

  private final SteppingClock clock = new SteppingClock();
  @TempDir private Path disks;
  private Path volume;
  private DeletedVolumeStore store;

  @BeforeEach
  void setUp() throws IOException {
    volume = disks.resolve("pvc-00000001");
    write(volume, "restored");
    restart(DAY);
  }

  private void restart(Duration maxAge) throws IOException {
    NodeDiskDriver.open(disks, new LinuxMounter(), _ -> Optional.empty());
    store = DeletedVolumeStore.open(disks, maxAge, clock);
  }

  private static void write(Path directory, String text) throws IOException {
    Files.writeString(Files.createDirectories(directory).resolve("file"), text);
  }

  /** Leaves what a restore leaves. */
  private ReplacedVolume replace() throws IOException {
    var replaced = new ReplacedVolume(volume, clock.instant(), SHOP, Cause.RESTORE);
    Files.write(replaced.recordFile(), replaced.recordContent());
    write(replaced.data(), "replaced");
    return replaced;
  }

  private List<String> listed(String namespaceUid) throws IOException {
    return store.list(namespaceUid).stream().map(each -> each.stringOrEmpty("volume")).toList();
  }

  @Test
  void onlyItsNamespaceSeesItUntilItExpires() throws IOException {
    String name = replace().handle();
    assertThat(listed("shop")).containsExactly(name);
    assertThat(listed("other")).isEmpty();
    assertThat(store.purge(name, "other")).isFalse();
    assertThatThrownBy(
            () -> store.restore(name, "pvc-00000002", new VolumeOwner("other", new JsonObject())))
        .hasMessageContaining("no such deleted volume");

    clock.advance(DAY);
    assertThat(store.undo(name)).isFalse();
    store.deleteExpired();
    assertThat(DirectoryListing.of(disks)).containsExactly(volume);
  }

  @Test
  void anUndoKeepsWhatItReplaces() throws IOException {
    String name = replace().handle();

    assertThat(store.undo(name)).isTrue();
    assertThat(store.undo(name)).isFalse();
    restart(DAY);
    assertThat(volume.resolve("file")).hasContent("replaced");
    assertThat(store.list("shop")).singleElement().matches(item -> item.bool("byUndo"));

    assertThat(store.undo(listed("shop").getFirst())).isTrue();
    assertThat(volume.resolve("file")).hasContent("restored");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aCrashDuringAnUndoLosesNeitherVersion(int steps) throws IOException {
    ReplacedVolume old = replace();
    var current =
        new ReplacedVolume(volume, old.time().plusSeconds(1), SHOP, new Cause(true, true));
    Files.write(current.recordFile(), current.recordContent());
    if (steps >= 2) {
      Files.createFile(NodeDiskDriver.missingMarker(volume));
    }
    if (steps >= 3) {
      Files.move(volume, current.data());
    }
    if (steps >= 4) {
      Files.move(old.data(), volume);
    }

    restart(DAY);

    ReplacedVolume kept = steps == 4 ? current : old;
    assertThat(volume.resolve("file")).hasContent(steps == 4 ? "replaced" : "restored");
    assertThat(kept.data().resolve("file")).hasContent(steps == 4 ? "restored" : "replaced");
    assertThat(listed("shop")).containsExactly(kept.handle());
    assertThat(DirectoryListing.of(disks, ".record*")).containsExactly(kept.recordFile());
  }

  @Test
  void theOnlyDataOfAVolumeNeverExpires() throws IOException {
    String name = replace().handle();
    Files.createFile(NodeDiskDriver.missingMarker(volume));
    Files.move(volume, disks.resolve(".restore"));
    restart(Duration.ZERO);

    store.deleteExpired();
    assertThat(store.freeOldest(disks)).isFalse();
    assertThat(store.undo(name)).isTrue();
    assertThat(volume.resolve("file")).hasContent("replaced");
  }

  @Test
  void dataThatAPodStillUsesNeverExpires(@TempDir Path pod) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    ReplacedVolume replaced = replace();
    Mounter mounts = new LinuxMounter();
    mounts.bind(replaced.data(), pod);
    try {
      clock.advance(DAY);
      store.deleteExpired();
      assertThat(store.list("shop")).singleElement().matches(item -> item.bool("inUse"));
    } finally {
      mounts.unmountBelow(pod);
    }
    store.deleteExpired();
    assertThat(replaced.data()).doesNotExist();
  }

  @Test
  void whatRelease110ReplacedStaysUntilItIsPurged() throws IOException {
    write(disks.resolve(".replaced-pvc-00000001-1000"), "replaced");
    clock.advance(DAY.multipliedBy(100));
    restart(Duration.ZERO);

    store.deleteExpired();
    assertThat(store.freeOldest(disks)).isFalse();
    assertThat(store.list("")).singleElement().matches(item -> "".equals(item.get("expires")));
    assertThat(store.undo(listed("").getFirst())).isTrue();
    assertThat(volume.resolve("file")).hasContent("replaced");

    store.deleteExpired();
    assertThat(store.purge(listed("").getFirst(), "")).isTrue();
    store.deleteExpired();
    assertThat(DirectoryListing.of(disks)).containsExactly(volume);
  }

  @Test
  void diskPressureFreesItAndANewPvcCanGetIt() throws IOException {
    ReplacedVolume older = replace();
    clock.advance(Duration.ofSeconds(1));
    ReplacedVolume newer = replace();

    assertThat(store.freeOldest(disks)).isTrue();
    assertThat(older.data()).doesNotExist();
    assertThat(store.restore(newer.handle(), "pvc-00000002", SHOP)).isTrue();
    assertThat(disks.resolve("pvc-00000002/file")).hasContent("replaced");
    assertThat(DirectoryListing.of(disks, ".re*")).isEmpty();
  }
}
