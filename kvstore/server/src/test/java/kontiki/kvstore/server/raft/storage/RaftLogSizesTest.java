package kontiki.kvstore.server.raft.storage;

import static kontiki.kvstore.server.raft.storage.RaftLogSizes.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftLogSizesTest {
  @Test
  void findsTheFilesToDelete(@TempDir Path directory) throws IOException {
    for (String name :
        List.of("log_0-4", "log_5-9", "log_10-19", "log_inprogress_20", "raft-meta")) {
      Files.write(directory.resolve(name), new byte[100]);
    }
    RaftLogSizes sizes = RaftLogSizes.read(directory, 5);
    assertThat(sizes.bytes()).isEqualTo(300);
    assertThat(sizes.indexToFit(300)).isEqualTo(NONE);
    assertThat(sizes.indexToFit(299)).isEqualTo(9);
    assertThat(sizes.indexToFit(0)).as("the open file stays").isEqualTo(19);
    assertThat(sizes.endOfOldest(1)).isEqualTo(9);
    assertThat(sizes.endOfOldest(3)).isEqualTo(Long.MAX_VALUE);
  }
}
