package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import kontiki.base.time.Deadline;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.host.system.TestHost;
import kontiki.node.setup.host.system.TimeRange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@link FakeRestic} and the real restic have in common. */
abstract class ResticContract {
  static final String HANDLE = "pvc-0123456789";
  private static final String COPY = "pvc-aaaaaaaaaa";

  TestHost test;
  Host host;
  Restic restic;
  Path volumes;
  Restic.Access access;

  abstract TestHost create(Path temporary);

  /** Returns the host that runs restic. */
  Host hostOfRestic() throws IOException {
    return host;
  }

  /** Damages the stored content of the largest file. */
  abstract void damage(Path repository) throws IOException;

  @BeforeEach
  void createRepository(@TempDir Path temporary) throws IOException {
    test = create(temporary);
    host = test.host();
    Destination destination = new Destination(test.root().toString(), Map.of(), "");
    access = new Restic.Access(hostOfRestic(), destination, test.root().resolve("cache"), _ -> {});
    restic = new Restic(access, destination.nodeRepository("n1"), "pw");
    assertThat(restic.createIfMissing()).isTrue();
    volumes = test.root().resolve("volumes");
    test.write(volumes.resolve(HANDLE + "/file"), "saved");
  }

  @AfterEach
  void deleteLongPaths() throws IOException {
    if (volumes != null) {
      host.delete(volumes);
    }
  }

  Restic.Saved backup(String parent, String... entries) throws IOException {
    var source = new Restic.Source(volumes, List.of(entries), parent, "a volume");
    return restic.backup(source, List.of("backup=7"), Deadline.NONE);
  }

  NodeTask.Restored restore(String snapshot, NodeTask.IfExists ifExists) throws IOException {
    return new VolumeRestorer(host, restic, volumes)
        .restore(
            new NodeTask.Restore(snapshot, HANDLE, COPY, ifExists, new VolumeSize(5, 2), "", null));
  }

  @Test
  void aRepositoryIsNeverReplacedAndForgetsOnlyWhatIsNamed() throws IOException {
    String first = backup("", HANDLE).id();
    Restic.Saved second = backup(first, HANDLE);
    assertThatThrownBy(() ->
            new Restic(access, access.destination().nodeRepository("n1"), "other")
                .createIfMissing())
        .hasMessageContaining("wrong password");

    restic.forget(List.of(first));

    assertThat(second.bytes()).isEqualTo(5);
    assertThat(restic.snapshots())
        .singleElement()
        .matches(snapshot -> snapshot.has(second.id(), HANDLE) && snapshot.number("backup") == 7);
    assertThat(restic.read(second.id(), HANDLE + "/file")).isEqualTo("saved");
    assertThatThrownBy(() -> backup(first, HANDLE)).isInstanceOf(Command.FailedException.class);
    assertThatThrownBy(() -> restore(first, NodeTask.IfExists.KEEP))
        .hasMessageContaining("no longer has the data");
  }

  @Test
  void removingATagReplacesTheSnapshot() throws IOException {
    var source = new Restic.Source(volumes, List.of(HANDLE), "", "a volume");
    String old = restic.backup(source, List.of("backup=7", "draft"), Deadline.NONE).id();

    restic.removeTag(old, "draft");

    Restic.Snapshot replaced = restic.snapshots().getFirst();
    assertThat(restic.snapshots()).hasSize(1);
    assertThat(replaced.tags()).containsExactly("backup=7");
    assertThat(replaced.id()).doesNotStartWith(old);
    assertThat(restic.read(replaced.id(), HANDLE + "/file")).isEqualTo("saved");
  }

  @Test
  void aRestoreKeepsAnExistingVolumeOrMovesItAway() throws IOException {
    String snapshot = backup("", HANDLE).id();
    Path file = volumes.resolve(COPY + "/file");
    assertThat(restore(snapshot, NodeTask.IfExists.KEEP))
        .isEqualTo(new NodeTask.Restored(true, ""));
    test.write(file, "newer");

    assertThat(restore(snapshot, NodeTask.IfExists.KEEP).isNew()).isFalse();
    assertThat(test.read(file)).isEqualTo("newer");
    Path replaced = Path.of(restore(snapshot, NodeTask.IfExists.REPLACE).replaced());

    assertThat(test.read(file)).isEqualTo("saved");
    assertThat(test.read(replaced.resolve("file"))).isEqualTo("newer");
    assertThat(host.list(volumes))
        .containsExactly(
            volumes.resolve(".record" + replaced.getFileName()),
            replaced,
            volumes.resolve(HANDLE),
            file.getParent());
  }

  @Test
  void aTouchMakesItReadWhatWasWrittenThroughMmap() throws IOException {
    Path file = volumes.resolve(HANDLE + "/file");
    test.writeMapped(file, "first");
    String parent = backup("", HANDLE).id();
    test.writeMapped(file, "later");

    host.trees()
        .touchChanged(
            List.of(file.getParent()), new TimeRange(Instant.MIN, Instant.MAX), Deadline.NONE);

    assertThat(restic.read(backup(parent, HANDLE).id(), HANDLE + "/file")).isEqualTo("later");
  }

  @Test
  void anUnreadableFileIsReportedWithItsVolume() throws IOException {
    host.createDirectory(volumes.resolve(COPY));
    test.addUnreadableFile(volumes.resolve(COPY));

    assertThat(backup("", HANDLE, COPY).readErrors())
        .isNotEmpty()
        .allMatch(error -> error.entry().equals(COPY) && !error.hasVanished());
  }

  @Test
  void damageSpreadsToLaterSnapshotsAndFailsTheCheckAndTheRestore() throws IOException {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    test.write(volumes.resolve(HANDLE + "/large"), Base64.getEncoder().encodeToString(noise));
    backup("", HANDLE);
    restic.check(Restic.SHARES);
    damage(Path.of(access.destination().nodeRepository("n1")));
    String later = backup("", HANDLE).id();

    assertThatThrownBy(() -> restic.check(Restic.ALL_DATA)).hasMessageContaining("contains errors");
    assertThatThrownBy(() -> restore(later, NodeTask.IfExists.KEEP))
        .isInstanceOf(Command.FailedException.class);
    assertThat(host.list(volumes)).containsExactly(volumes.resolve(HANDLE));
  }
}
