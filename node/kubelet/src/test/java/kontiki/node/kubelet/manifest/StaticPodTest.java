package kontiki.node.kubelet.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaticPodTest {
  private static final String WEB =
      "apiVersion: v1\nkind: Pod\nmetadata: {name: web}\n"
          + "spec: {containers: [{name: c, image: 'nginx:1'}]}\n";

  private static Pod read(String text) {
    return StaticPod.read(text.getBytes(StandardCharsets.UTF_8), "/m/web.yaml", "node1");
  }

  private static Pod mirror(Pod pod) {
    return MirrorPods.mirror(
        pod, new NodeBuilder().withNewMetadata().withName("n").withUid("u").endMetadata().build());
  }

  @Test
  void aManifestIsAPodOfItsNode() {
    Pod pod = read(WEB);
    assertThat(StaticPod.fullName(pod)).isEqualTo("default/web-node1");
    assertThat(pod.getSpec().getNodeName()).isEqualTo("node1");
    assertThat(pod.getSpec().getRestartPolicy()).as("a default").isEqualTo("Always");
    assertThat(pod.getMetadata().getUid()).isEqualTo(StaticPod.hash(pod)).hasSize(32);
    assertThat(read(WEB).getMetadata().getUid()).isEqualTo(StaticPod.hash(pod));
    assertThat(StaticPod.hash(read(WEB.replace("nginx:1", "nginx:2"))))
        .isNotEqualTo(StaticPod.hash(pod));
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
  void whatCannotRunIsRefused(String part, String other, String why) {
    assertThatThrownBy(() -> read(WEB.replace(part, other)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  @Test
  void aChangedPodEndsBeforeItsSuccessorBegins() {
    Pod old = read(WEB);
    Pod changed = read(WEB.replace("nginx:1", "nginx:2"));
    assertThat(StaticPods.decide(List.of(old, changed), List.of()).starts()).containsExactly(old);
    StaticPods.Changes first = StaticPods.decide(List.of(changed), List.of(old));
    assertThat(first.stops()).containsExactly(old.getMetadata().getUid());
    assertThat(first.starts()).isEmpty();
    assertThat(StaticPods.decide(List.of(changed), List.of()).starts()).containsExactly(changed);
    Pod ofTheServer = new PodBuilder().withNewMetadata().withName("a").endMetadata().build();
    assertThat(StaticPods.decide(List.of(), List.of(ofTheServer)).stops()).isEmpty();
  }

  @Test
  void eachPodHasOneMirrorOfItsVersion() {
    Pod pod = read(WEB);
    Pod mirror = mirror(pod);
    Pod older = mirror(read(WEB.replace("nginx:1", "nginx:0")));
    Pod deleted =
        new PodBuilder(mirror)
            .editMetadata()
            .withDeletionTimestamp("2026-01-01T00:00:00Z")
            .endMetadata()
            .build();
    assertThat(MirrorPods.decide(List.of(pod), List.of()))
        .isEqualTo(new MirrorPods.Changes(List.of(), List.of(pod)));
    assertThat(MirrorPods.decide(List.of(pod), List.of(mirror)))
        .isEqualTo(new MirrorPods.Changes(List.of(), List.of()));
    for (Pod wrong : List.of(older, deleted)) {
      assertThat(MirrorPods.decide(List.of(pod), List.of(wrong)))
          .isEqualTo(new MirrorPods.Changes(List.of(wrong), List.of()));
    }
    assertThat(MirrorPods.decide(List.of(), List.of(mirror)).deletions()).containsExactly(mirror);
  }
}
