package kontiki.node.kubelet.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import kontiki.orchestrator.client.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaticPodParserTest {
  private static final String WEB =
      "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\n"
          + "spec: {containers: [{name: c, image: 'nginx:1'}]}\n";

  private static Pod read(String text) {
    return StaticPodParser.read(
        text.getBytes(StandardCharsets.UTF_8), "/m/web.yaml", "node1", _ -> {});
  }

  private static Pod mirror(Pod pod) {
    return MirrorPodManager.mirror(
        pod, new NodeBuilder().withNewMetadata().withName("n").withUid("u").endMetadata().build());
  }

  @Test
  void parsesManifestIntoPodBoundToNode() {
    Pod pod = read(WEB);
    assertThat(Store.key(pod)).isEqualTo("default/web-node1");
    assertThat(pod.getSpec().getNodeName()).isEqualTo("node1");
    assertThat(pod.getSpec().getRestartPolicy()).as("a default").isEqualTo("Always");
    assertThat(pod.getMetadata().getUid()).isEqualTo(StaticPodParser.hash(pod)).hasSize(32);
    assertThat(read(WEB).getMetadata().getUid()).isEqualTo(StaticPodParser.hash(pod));
    assertThat(StaticPodParser.hash(read(WEB.replace("nginx:1", "nginx:2"))))
        .isNotEqualTo(StaticPodParser.hash(pod));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "kind: Pod|kind: Job|the manifest must have apiVersion: v1 and kind: Pod",
        "name: web|name: ''|metadata.name: Required value",
        "image: 'nginx:1'|image: ''|spec.containers[0].image: Required value",
        "spec: {|spec: {serviceAccountName: a, |static pods may not reference serviceaccounts",
        "spec: {|spec: {volumes: [{name: v, secret: {secretName: s}}], |"
            + "static pods may not reference secrets",
        "name: c,|name: c, envFrom: [{configMapRef: {name: m}}],|"
            + "static pods may not reference configmaps",
        "spec: {|spec: [|line 4",
      })
  void rejectsInvalidManifests(String part, String other, String why) {
    assertThatThrownBy(() -> read(WEB.replace(part, other)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  @Test
  void changedPodStopsBeforeReplacementStarts() {
    Pod old = read(WEB);
    Pod changed = read(WEB.replace("nginx:1", "nginx:2"));
    assertThat(StaticPodSource.decide(List.of(old, changed), List.of()).starts())
        .containsExactly(old);
    StaticPodSource.Changes first = StaticPodSource.decide(List.of(changed), List.of(old));
    assertThat(first.stops()).containsExactly(old.getMetadata().getUid());
    assertThat(first.starts()).isEmpty();
    assertThat(StaticPodSource.decide(List.of(changed), List.of()).starts())
        .containsExactly(changed);
    Pod ofTheServer = new PodBuilder().withNewMetadata().withName("a").endMetadata().build();
    assertThat(StaticPodSource.decide(List.of(), List.of(ofTheServer)).stops()).isEmpty();
  }

  @Test
  void keepsOneUpToDateMirrorPerPod() {
    Pod pod = read(WEB);
    Pod mirror = mirror(pod);
    Pod older = mirror(read(WEB.replace("nginx:1", "nginx:0")));
    Pod deleted =
        new PodBuilder(mirror)
            .editMetadata()
            .withDeletionTimestamp("2026-01-01T00:00:00Z")
            .endMetadata()
            .build();
    assertThat(MirrorPodManager.decide(List.of(pod), List.of()))
        .isEqualTo(new MirrorPodManager.Changes(List.of(), List.of(pod)));
    assertThat(MirrorPodManager.decide(List.of(pod), List.of(mirror)))
        .isEqualTo(new MirrorPodManager.Changes(List.of(), List.of()));
    for (Pod wrong : List.of(older, deleted)) {
      assertThat(MirrorPodManager.decide(List.of(pod), List.of(wrong)))
          .isEqualTo(new MirrorPodManager.Changes(List.of(wrong), List.of()));
    }
    assertThat(MirrorPodManager.decide(List.of(), List.of(mirror)).deletions())
        .containsExactly(mirror);
  }
}
