package kontiki.node.setup.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DiskSpaceCheckTest {
  private static final Path DIRECTORY = Path.of("/var/lib/kontiki");

  @Test
  void warnsBeforeEvictionThreshold() {
    long least = DiskSpaceCheck.SHARED_DISK_MIN_BYTES;
    assertThat(DiskSpaceCheck.warning(DIRECTORY, 2 * least, least)).isEmpty();
    assertThat(DiskSpaceCheck.warning(DIRECTORY, least + least / 4, least))
        .hasValueSatisfying(text ->
            assertThat(text)
                .startsWith("the disk with /var/lib/kontiki has 1.3 GiB left")
                .contains("less than 1.0"));
  }
}
