package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import kontiki.node.kubelet.mount.NoOpMounts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodCheckpointStoreTest {
  @Test
  void ignoresWritesAfterClose(@TempDir Path directory) {
    PodCheckpointStore store = new PodCheckpointStore(directory, new NoOpMounts());
    store.put("values", "before", "1");
    store.close();
    store.put("values", "after", "2");

    assertThat(store.all("values", String.class)).containsOnlyKeys("before");
  }
}
