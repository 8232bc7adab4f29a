package kontiki.orchestrator.controllers.advisories;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.PodTemplates;
import org.junit.jupiter.api.Test;

class RevisionScopeTest {
  /** CVE-2026-2270: a revision was applied to the whole StatefulSet, including its namespace. */
  @Test
  void controllerRevisionCannotMovePodToAnotherNamespace() {
    String set =
        """
        {"metadata": {"name": "web", "namespace": "tenant", "uid": "1"}}
        """;
    String revision =
        """
        {"metadata": {"name": "web-1", "namespace": "tenant"}, "revision": 1, "data": {
          "metadata": {"name": "theirs", "namespace": "victim", "uid": "2"},
          "spec": {"template": {
            "metadata": {"namespace": "victim", "ownerReferences": [
              {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "theirs", "uid": "2"}]},
            "spec": {"containers": [{"name": "c", "image": "from-revision"}]}}}}}
        """;
    Pod pod =
        PodTemplates.pod(
            ControllerRevisions.template(read(revision, ControllerRevision.class)),
            read(set, StatefulSet.class));
    assertThat(pod.getSpec().getContainers().getFirst().getImage()).isEqualTo("from-revision");
    assertThat(pod.getMetadata().getNamespace()).isEqualTo("tenant");
    assertThat(pod.getMetadata().getOwnerReferences())
        .extracting(OwnerReference::getUid)
        .containsExactly("1");
  }

  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.getBytes(StandardCharsets.UTF_8), type);
  }
}
