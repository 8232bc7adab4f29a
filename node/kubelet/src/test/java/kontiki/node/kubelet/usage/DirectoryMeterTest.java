package kontiki.node.kubelet.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryMeterTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  @TempDir Path root;
  private Instant now = START;

  /** The time that each walk takes, because it reads the clock before and after. */
  private Duration tick = Duration.ZERO;

  private final DirectoryMeter meter = new DirectoryMeter(this::readClock);

  private Instant readClock() {
    now = now.plus(tick);
    return now;
  }

  private Path directory(String name, int files) throws IOException {
    Path directory = Files.createDirectory(root.resolve(name));
    for (int i = 0; i < files; i++) {
      Files.createFile(directory.resolve("file" + i));
    }
    return directory;
  }

  private long files(Path directory) throws IOException {
    return meter.read(directory).orElseThrow().usage().inodes() - 1;
  }

  @Test
  void aCallerWalksOnlyASmallDirectory() throws IOException {
    Path large = directory("large", 300);
    assertThat(files(directory("small", 3))).isEqualTo(3);
    assertThat(meter.read(large)).isEmpty();
    assertThat(meter.isRefreshing()).isTrue();

    meter.measureDue(Map.of(large, true));

    assertThat(files(large)).isEqualTo(300);
    assertThat(meter.isRefreshing()).isFalse();
  }

  @Test
  void aSlowWalkIsRepeatedRarelyAndDoesNotDelayTheOthers() throws IOException {
    Path slow = directory("slow", 300);
    Path fast = directory("fast", 300);
    tick = Duration.ofSeconds(20);
    meter.measureDue(Map.of(slow, true));
    tick = Duration.ZERO;
    Map<Path, Boolean> both = Map.of(slow, true, fast, true);
    meter.measureDue(both);
    Files.createFile(slow.resolve("new"));
    Files.createFile(fast.resolve("new"));

    // 20 seconds are 1% of 2,000.
    now = now.plusSeconds(2_000);
    meter.measureDue(both);
    assertThat(List.of(files(slow), files(fast))).containsExactly(300L, 301L);

    meter.refresh(slow);
    meter.measureDue(both);
    assertThat(files(slow)).isEqualTo(301);
  }

  @Test
  void measuresADirectoryThatHasReplacedAnother() throws IOException {
    Path volume = directory("volume", 300);
    meter.measureDue(Map.of(volume, false));
    Files.move(volume, root.resolve("replaced"));

    meter.measureDue(Map.of(directory("volume", 400), false));

    assertThat(files(volume)).isEqualTo(400);
  }
}
