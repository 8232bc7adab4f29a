package kontiki.node.kubelet.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests static pods and their mirror pods. */
@EnabledIfSystemProperty(
    named = "user.name",
    matches = "root",
    disabledReason = "only root can create cgroups")
class StaticPodSourceTest {
  private static final String MIRROR = "web-" + KubeletUnderTest.NODE;

  @TempDir private Path directory;
  private Path manifests;
  private FakeNode node;
  private KubeletUnderTest kubelet;

  @BeforeEach
  void start() throws IOException {
    manifests = Files.createDirectory(directory.resolve("manifests"));
    node = FakeNode.start(directory, "staticPodPath", manifests.toString());
    node.runtime().addImage("web:1");
    node.runtime().addImage("web:2");
    kubelet = node.kubelet();
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
  }

  private List<Container> containers() {
    return node.runtime().listContainers(ContainerFilter.getDefaultInstance());
  }

  private void manifest(String image) throws IOException {
    Path fresh = directory.resolve("fresh");
    Files.writeString(
        fresh,
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          terminationGracePeriodSeconds: 0
          containers: [{name: c, image: '%s'}]
        """
            .formatted(image));
    Files.move(fresh, manifests.resolve("web.yaml"), StandardCopyOption.REPLACE_EXISTING);
  }

  private Pod running(String image) {
    return kubelet.await(
        MIRROR,
        "running " + image,
        pod ->
            KubeletUnderTest.ready(pod)
                && pod.getSpec().getContainers().getFirst().getImage().equals(image));
  }

  @Test
  @Tag("long")
  void staticPodGetsMirrorPod() throws IOException {
    manifest("web:1");
    Pod first = running("web:1");
    Map<String, String> annotations = first.getMetadata().getAnnotations();
    assertThat(annotations)
        .containsEntry("kubernetes.io/config.source", "file")
        .containsEntry("kubernetes.io/config.mirror", annotations.get("kubernetes.io/config.hash"));
    OwnerReference owner = first.getMetadata().getOwnerReferences().getFirst();
    assertThat(owner.getKind() + "/" + owner.getName()).isEqualTo("Node/" + KubeletUnderTest.NODE);

    kubelet.pods().delete(MIRROR, DeleteOptions.force(null));
    String uid = first.getMetadata().getUid();
    kubelet.await(
        MIRROR,
        "recreated",
        pod -> !pod.getMetadata().getUid().equals(uid) && KubeletUnderTest.ready(pod));
    assertThat(containers()).as("the running container is unaffected").hasSize(1);

    manifest("web:2");
    running("web:2");
    kubelet.restart();
    Files.delete(manifests.resolve("web.yaml"));
    kubelet.awaitGone(MIRROR);
    KubeletUnderTest.await(() -> "containers remain", () -> containers().isEmpty());
  }

  @Test
  void staticPodRunsWithoutApiServer() throws IOException {
    kubelet.setApiServerUnreachable(true);
    kubelet.restart();
    manifest("web:1");
    KubeletUnderTest.await(
        () -> "no container is running",
        () -> containers().stream().anyMatch(one -> one.getMetadata().getName().equals("c")));
    kubelet.setApiServerUnreachable(false);
    assertThat(running("web:1").getStatus().getContainerStatuses()).hasSize(1);
  }
}
