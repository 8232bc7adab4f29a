package kontiki.node.setup.host.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a {@link MemoryHost} and a real host have in common. */
abstract class HostContract {
  TestHost test;
  Host host;
  Path root;
  Path volume;

  abstract TestHost create(Path temporary);

  @BeforeEach
  void createHost(@TempDir Path temporary) {
    test = create(temporary);
    host = test.host();
    root = test.root();
    volume = root.resolve("volume");
  }

  FileTrees.Summary summarize(TimeRange since) throws IOException {
    return host.trees().summarize(List.of(volume), since, Deadline.NONE);
  }

  @Test
  void aMoveReplacesNothingAndADeleteTakesTheTree() throws IOException {
    test.write(root.resolve("a/b/file"), "one");
    test.write(root.resolve("a/b/file"), "two");
    host.createDirectory(root.resolve("empty"));

    assertThatThrownBy(() -> host.move(root.resolve("a"), root.resolve("empty")))
        .isInstanceOf(FileAlreadyExistsException.class);
    host.move(root.resolve("a"), root.resolve("c"));
    assertThat(test.read(root.resolve("c/b/file"))).isEqualTo("two");
    assertThat(host.list(root)).containsExactly(root.resolve("c"), root.resolve("empty"));
    assertThat(host.isDirectory(root.resolve("c/b/file"))).isFalse();
    host.delete(root.resolve("c"));
    host.delete(root.resolve("c"));
    assertThat(host.exists(root.resolve("c"))).isFalse();
    assertThat(host.read(root.resolve("c/b/file"))).isEmpty();
    assertThat(host.list(root.resolve("c"))).isEmpty();
  }

  @Test
  void aMissingProgramIsAnExitCode() throws IOException {
    assertThat(host.run(Command.of(List.of("no-such-program"))).exitCode()).isEqualTo(127);
  }

  @Test
  void aSummaryCountsTheFilesAndTheirChanges() throws IOException {
    test.write(volume.resolve("old/file"), "12345");
    test.awaitNextFileTime();
    TimeRange since = new TimeRange(host.now(), Instant.MAX);
    test.awaitNextFileTime();
    test.write(volume.resolve("new"), "123");

    FileTrees.Summary summary = summarize(since);

    assertThat(summary)
        .isEqualTo(
            new FileTrees.Summary(4, 8, 2, 3, "volume/old/file".length(), summary.fingerprint()));
    assertThatThrownBy(() ->
            host.trees()
                .summarize(
                    List.of(volume), since, Deadline.after(host::nanoTime, Duration.ofSeconds(-1))))
        .isInstanceOf(TimedOutException.class);
  }

  @Test
  void theFingerprintShowsAMappedWriteAfterASyncAndATouch() throws IOException {
    test.write(volume.resolve("index"), "0");
    test.writeMapped(volume.resolve("index"), "1");
    long before = summarize(TimeRange.NONE).fingerprint();
    host.trees().sync(root, Deadline.NONE);
    host.trees().touchChanged(List.of(volume), TimeRange.NONE, Deadline.NONE);
    assertThat(summarize(TimeRange.NONE).fingerprint()).isEqualTo(before);

    test.awaitNextFileTime();
    test.writeMapped(volume.resolve("index"), "2");
    long written = summarize(TimeRange.NONE).fingerprint();
    test.awaitNextFileTime();
    host.trees()
        .touchChanged(List.of(volume), new TimeRange(Instant.MIN, Instant.MAX), Deadline.NONE);

    assertThat(List.of(before, written, summarize(TimeRange.NONE).fingerprint()))
        .doesNotHaveDuplicates();
  }

  @Test
  void aMirrorHasWhatChangedAfterItWasPrepared() throws IOException {
    for (String name : List.of("same", "mapped", "replaced", "deleted", "old/moved")) {
      test.write(volume.resolve(name), "0");
    }
    test.writeMapped(volume.resolve("mapped"), "1");
    host.createDirectory(root.resolve("work"));
    FileTrees.Mirror mirror = host.trees().mirror(List.of(volume), root.resolve("work"));
    mirror.prepare(Deadline.NONE);
    test.writeMapped(volume.resolve("mapped"), "2");
    test.write(volume.resolve("replaced"), "longer");
    host.delete(volume.resolve("deleted"));
    host.move(volume.resolve("old"), volume.resolve("new"));

    mirror.complete(Deadline.NONE);
    test.writeMapped(volume.resolve("mapped"), "3");

    Path copy = mirror.directory().resolve("volume");
    assertThat(host.list(copy))
        .map(path -> path.getFileName().toString())
        .containsExactly("mapped", "new", "replaced", "same");
    assertThat(test.read(copy.resolve("mapped"))).isEqualTo("2");
    assertThat(test.read(copy.resolve("replaced"))).isEqualTo("longer");
    assertThat(test.read(copy.resolve("new/moved"))).isEqualTo("0");
  }
}
