package kontiki.node.kubelet.real;

import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.PodSandboxFilter;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.runtime.CriLabels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests pods that are stopped through the CRI while the kubelet is down, as before a reboot. */
@Tag("long")
class RebootTest {
  private static final PodSpec SPEC =
      new PodSpecBuilder()
          .withTerminationGracePeriodSeconds(7L)
          .addToInitContainers(
              shell("init", "true"),
              new ContainerBuilder(shell("sidecar", "exec sleep 1000"))
                  .withRestartPolicy("Always")
                  .build())
          .addToContainers(shell("app", "exec sleep 1000"))
          .build();

  private static List<Integer> restartCounts(Pod pod) {
    return Stream.concat(
            pod.getStatus().getInitContainerStatuses().stream(),
            pod.getStatus().getContainerStatuses().stream())
        .map(ContainerStatus::getRestartCount)
        .toList();
  }

  @Test
  void containersRecordStopSettingsAndKeepRestartCounts() throws Exception {
    SinglePodNodeFixture all = SinglePodNodeFixture.start("a", SPEC);
    try {
      CriClient runtime = all.node().client();
      assertThat(runtime.listContainers(ContainerFilter.getDefaultInstance()))
          .extracting(
              one -> one.getMetadata().getName(),
              one -> one.getAnnotationsMap().get(CriLabels.GRACE_PERIOD),
              one -> one.getAnnotationsMap().get(CriLabels.SIDECAR_INDEX))
          .containsExactlyInAnyOrder(
              tuple("init", "7", null), tuple("sidecar", "7", "1"), tuple("app", "7", null));
      for (int reboots : new int[] {1, 2}) {
        all.kubelet().stop();
        runtime
            .listPodSandboxes(PodSandboxFilter.getDefaultInstance())
            .forEach(sandbox -> runtime.stopPodSandbox(sandbox.getId()));
        all.kubelet().startAgain();
        List<Integer> expected = List.of(reboots, reboots, reboots);
        all.kubelet()
            .await(
                "a",
                "ready with restart counts " + expected,
                pod -> KubeletUnderTest.ready(pod) && restartCounts(pod).equals(expected));
      }
    } finally {
      all.close();
    }
  }
}
