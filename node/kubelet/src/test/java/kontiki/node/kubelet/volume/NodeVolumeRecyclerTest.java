package kontiki.node.kubelet.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.kubelet.files.DeepTree;
import kontiki.node.kubelet.mount.SymlinkMounts;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.volume.RecycleResult;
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

  /** Recycles a volume that a pod has used on this node. */
  private void recycle(PersistentVolume volume) throws Exception {
    new HostPathUsage(directory.resolve("kubelet")).record(volume);
    assertThat(request(volume)).isEqualTo(RecycleResult.EMPTIED);
  }

  private RecycleResult request(PersistentVolume volume) throws Exception {
    NodeVolumeRecycler recycler =
        new NodeVolumeRecycler(
            Files.createDirectories(directory.resolve("kubelet")), new SymlinkMounts());
    Optional<RecycleResult> result;
    do {
      result = recycler.recycle(volume);
    } while (result.isEmpty());
    return result.get();
  }

  @Test
  void leavesHostPathThatItsLastPvcDidNotUseOnThisNode() throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    PersistentVolume volume = volume("Recycle", "'hostPath':{'path':'" + data + "'}");
    assertThat(request(volume)).isEqualTo(RecycleResult.UNUSED);
    recycle(volume);

    volume.getSpec().getClaimRef().setUid("next");
    Path unrelated = Files.writeString(data.resolve("file"), "unrelated");
    assertThat(request(volume)).isEqualTo(RecycleResult.FILES_LEFT);
    assertThat(unrelated).hasContent("unrelated");
  }

  @Test
  void neverRecyclesTheDirectoryOfTheDefaultClass() throws Exception {
    Path volumes = Files.createDirectory(directory.resolve("kontiki-kubelet-volumes"));
    assertThatThrownBy(() -> recycle(volume("Recycle", "'hostPath':{'path':'" + volumes + "'}")))
        .hasMessageContaining("the volumes of the default class");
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
