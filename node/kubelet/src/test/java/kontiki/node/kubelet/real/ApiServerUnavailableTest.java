package kontiki.node.kubelet.real;

import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.List;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a kubelet that starts while the API server is unreachable, on a real containerd. */
@Tag("long")
class ApiServerUnavailableTest {
  private static final String LINE = "cat /etc/settings/color; echo \" $WORD\"; exec sleep 1000";

  private static SinglePodNodeFixture fixture;
  private static KubeletUnderTest kubelet;

  @BeforeAll
  static void startPod() throws Exception {
    fixture =
        SinglePodNodeFixture.start(
            "deleted",
            new PodSpecBuilder().addToContainers(shell("other", "exec sleep 1000")).build());
    kubelet = fixture.kubelet();
  }

  @AfterAll
  static void stopNode() throws Exception {
    if (fixture != null) {
      kubelet.setApiServerUnreachable(false);
      fixture.close();
    }
  }

  @Test
  void podsKeepRunningFromCheckpoints() throws Exception {
    ConfigMap settings =
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName("settings")
            .withNamespace("default")
            .endMetadata()
            .addToData("color", "blue")
            .build();
    Secret words =
        new SecretBuilder()
            .withNewMetadata()
            .withName("words")
            .withNamespace("default")
            .endMetadata()
            .addToData("first", "aGVsbG8=")
            .build();
    kubelet.client().resource(ConfigMap.class).create(settings);
    kubelet.client().resource(Secret.class).create(words);
    kubelet.create(
        "stays",
        new PodSpecBuilder()
            .addToContainers(
                new ContainerBuilder(shell("c", LINE))
                    .addNewEnv()
                    .withName("WORD")
                    .withNewValueFrom()
                    .withNewSecretKeyRef("first", "words", false)
                    .endValueFrom()
                    .endEnv()
                    .addNewVolumeMount()
                    .withName("settings")
                    .withMountPath("/etc/settings")
                    .endVolumeMount()
                    .build())
            .addToVolumes(
                new VolumeBuilder()
                    .withName("settings")
                    .withNewConfigMap()
                    .withName("settings")
                    .endConfigMap()
                    .build())
            .build());
    kubelet.await("stays", "ready", KubeletUnderTest::ready);

    kubelet.stop();
    kubelet.pods().delete("deleted", DeleteOptions.force(null));
    kubelet.setApiServerUnreachable(true);
    kubelet.startAgain();
    fixture.node().client().stopContainer(running("c").getFirst().getId(), 0);
    KubeletUnderTest.await(
        () -> "the exited container was not restarted",
        () -> running("c").stream().anyMatch(run -> run.getMetadata().getAttempt() == 1));
    assertThat(running("other")).as("no deletion of the pod has been observed").hasSize(1);

    kubelet.setApiServerUnreachable(false);
    kubelet.await(
        "stays",
        "restarted",
        pod -> pod.getStatus().getContainerStatuses().getFirst().getRestartCount() == 1);
    // Reading logs through the kubelet would need authorization from the API server.
    assertThat(kubelet.text("/containerLogs/default/stays/c")).isEqualTo("blue hello\n");
    KubeletUnderTest.await(
        () -> "the container is still running", () -> running("other").isEmpty());
  }

  private static List<Container> running(String name) {
    return fixture.node().client().listContainers(ContainerFilter.getDefaultInstance()).stream()
        .filter(run -> run.getMetadata().getName().equals(name))
        .filter(run -> run.getState() == ContainerState.CONTAINER_RUNNING)
        .toList();
  }
}
