package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.mount.NoOpMounts;
import kontiki.node.kubelet.probe.ProbeAndHookRunner;
import kontiki.orchestrator.client.Informer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Statuses and events lack the values of a pod's Secrets. The fake runtime echoes commands. */
class SecretRedactionTest {
  private static final String CONTAINER =
      "containers: [{name: c, envFrom: [{secretRef: {name: db}}], %s}]";

  @AutoClose private FakeNode node;
  private KubeletUnderTest kubelet;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = FakeNode.start(directory);
    node.runtime().exitCodeOfCommands(1);
    kubelet = node.kubelet();
    String secret = "{metadata: {namespace: default, name: db}, data: {PW: aHVudGVyMjI=}}";
    kubelet.client().resource(Secret.class).create(KubeletUnderTest.yaml(Secret.class, secret));
  }

  @Test
  void startErrorHasTheCommandOfTheSpec() {
    node.calls().failAll("startContainer", "exec: \"db -p hunter22\": permission denied");
    kubelet.create("a", CONTAINER.formatted("command: ['db -p $(PW)']"));
    kubelet.awaitEvent("Error: exec: \"db -p $(PW)\": permission denied");
  }

  @Test
  void probeOutputIsRedacted() {
    kubelet.create(
        "a", CONTAINER.formatted("readinessProbe: {exec: {command: [wrong, hunter22, given]}}"));
    kubelet.awaitEvent("Readiness probe failed: wrong [redacted] given");
  }

  /** The status has this message only until the restart, so the test runs the hook itself. */
  @Test
  void hookOutputIsRedacted() {
    Pod pod = kubelet.run("a", CONTAINER.formatted("args: []"));
    var objects =
        new KubeletApiObjectCache(
            kubelet.client(),
            Informer.of(kubelet.client().resource(Service.class)),
            new PodCheckpointStore(node.directory().resolve("cache"), new NoOpMounts()),
            InstantSource.system());
    assertThat(objects.secret("default", "db")).isPresent();
    var lifecycle =
        new ContainerLifecycle(
            node.runtime(),
            new ProbeAndHookRunner(node.runtime()),
            new PodOutputRedactor(objects),
            (_, _, _, _, _) -> {},
            InstantSource.system());
    String hooked = "{name: c, lifecycle: {postStart: {exec: {command: [wrong, hunter22]}}}}";
    var target =
        new ProbeAndHookRunner.Target(
            KubeletUnderTest.yaml(Container.class, hooked), node.running("c", 0), "");
    assertThatThrownBy(() -> lifecycle.postStart(pod, target))
        .hasMessage("PostStartHook failed: wrong [redacted]\n");
  }
}
