package kontiki.node.host.configuration;

import java.util.List;
import java.util.Set;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.kubelet.settings.NodeSettings;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * What counts of the KubeletConfiguration in a file of kubeadm: when pods are ended, and what is
 * reserved. Its paths and addresses are those of another Kubernetes. Pure.
 */
final class KubeletDocument {
  static final String KIND = "KubeletConfiguration";

  private KubeletDocument() {}

  /** Adds it to what the other documents say. One that no kubelet would start with is left out. */
  static void translate(JsonObject document, Translation translation) {
    JsonObject chosen = new JsonObject();
    document.forEach((name, value) -> {
      // kubeadm writes 0s where nothing was chosen.
      if (value != null && !value.equals("0s") && !Set.of("apiVersion", "kind").contains(name)) {
        chosen.put(name, value);
      }
    });
    JsonObject rest = chosen.deepCopy();
    try {
      NodeSettings unused = NodeSettings.of(rest);
    } catch (IllegalArgumentException wrong) {
      translation.withoutMeaning().add("all of " + KIND + " (" + wrong.getMessage() + ")");
      return;
    }
    for (String name : List.copyOf(chosen.keys())) {
      // There kubeadm has the manifests of its own control plane.
      if (rest.has(name) || name.equals("staticPodPath")) {
        chosen.remove(name);
        translation.withoutMeaning().add(KIND + "." + name);
      }
    }
    if (!chosen.isEmpty()) {
      translation
          .flags()
          .add(new Translation.Flag(KubeadmFile.KUBELET_FLAG, KubeletFolder.document(chosen)));
    }
  }
}
