package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.kubelet.files.DeepTree;
import kontiki.node.kubelet.mount.SymlinkMounts;
import kontiki.orchestrator.client.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeVolumeRecyclerTest {
  @TempDir private Path directory;

  private static PersistentVolume volume(String policy, String source) {
    String json =
        "{'metadata':{'name':'v'},'spec':{'claimRef':{'uid':'u'},'persistentVolumeReclaimPolicy':'%s',%s}}"
            .formatted(policy, source);
    return Json.read(
        json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), PersistentVolume.class);
  }

  private void recycle(PersistentVolume volume) throws Exception {
    NodeVolumeRecycler recycler =
        new NodeVolumeRecycler(
            Files.createDirectories(directory.resolve("kubelet")), new SymlinkMounts());
    boolean empty;
    do {
      empty = recycler.recycle(volume);
    } while (!empty);
  }

  @Test
  void recyclesHostPathOnlyWithRecyclePolicy() throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    Path outside = Files.writeString(directory.resolve("outside"), "kept");
    Files.createSymbolicLink(data.resolve(".link"), directory);
    DeepTree.create(data, 30);
    String source = "'hostPath':{'path':'" + data + "'}";
    assertThatThrownBy(() -> recycle(volume("Retain", source)))
        .hasMessageContaining("policy Recycle");
    assertThat(data).isNotEmptyDirectory();
    recycle(volume("Recycle", source));
    assertThat(data).isEmptyDirectory();
    assertThat(outside).hasContent("kept");
  }

  @Test
  void neverRecyclesKubeletDirectory() {
    assertThatThrownBy(() -> recycle(volume("Recycle", "'hostPath':{'path':'" + directory + "'}")))
        .hasMessageContaining("the kubelet's own directory");
  }

  @Test
  void mountsEmptiesAndUnmountsNfsExport() throws Exception {
    recycle(volume("Recycle", "'nfs':{'server':'files.test','path':'/v'}"));
    assertThat(directory.resolve("kubelet/recycle")).isEmptyDirectory();
  }
}
