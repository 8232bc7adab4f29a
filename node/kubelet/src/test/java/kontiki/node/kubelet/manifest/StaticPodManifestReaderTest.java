package kontiki.node.kubelet.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaticPodManifestReaderTest {
  @TempDir private Path directory;

  private void write(String file, String name, String rest) throws IOException {
    Files.writeString(
        directory.resolve(file),
        "apiVersion: v1\nkind: Pod\nmetadata: {name: " + name + "}\nspec: " + rest);
  }

  private static List<String> names(List<Pod> pods) {
    return pods.stream().map(pod -> pod.getMetadata().getName()).toList();
  }

  @Test
  void listsWhatHasNoEffectUntilItIsFixed() throws IOException {
    write("a.yaml", "a", "{hostNetwrok: true, containers: [{name: c, image: a}]}");
    write("b.yaml", "a", "{containers: [{name: c, image: b}]}");
    write("c.yaml", "c", "{}");
    StaticPodManifestReader manifests = new StaticPodManifestReader(directory, "n1");
    assertThat(names(manifests.read())).contains("a-n1");
    assertThat(String.join("\n", manifests.problems()))
        .contains(
            "a.yaml has unknown fields: spec.hostNetwrok",
            "b.yaml is skipped",
            "c.yaml is not applied: spec.containers");
    for (String name : List.of("a", "b", "c")) {
      write(name + ".yaml", name, "{containers: [{name: c, image: fixed}]}");
    }
    assertThat(manifests.read()).hasSize(3);
    assertThat(manifests.problems()).isEmpty();
  }

  @Test
  void partlyWrittenFileDoesNotStopPod() throws IOException {
    String spec = "{containers: [{name: c, image: a}]}";
    write("b.yaml", "b", spec);
    write("a.json", "a", spec);
    write(".hidden.yaml", "hidden", spec);
    write("wrong.yaml", "wrong", "{}");
    StaticPodManifestReader manifests = new StaticPodManifestReader(directory, "n1");
    List<Pod> pods = manifests.read();
    assertThat(names(pods)).containsExactly("a-n1", "b-n1");
    write("b.yaml", "b", "{containers: [{name: c, ima");
    assertThat(manifests.read()).isEqualTo(pods);
    write("b.yaml", "other", spec);
    assertThat(names(manifests.read())).containsExactly("a-n1", "other-n1");
    Files.delete(directory.resolve("b.yaml"));
    assertThat(names(manifests.read())).containsExactly("a-n1");
    assertThat(new StaticPodManifestReader(directory.resolve("absent"), "n1").read()).isEmpty();
  }
}
