package kontiki.node.host.configuration;

import java.util.List;
import java.util.Set;
import kontiki.node.host.cluster.KubeletFolder;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Extracts the supported settings from the KubeletConfiguration in a kubeadm file, such as eviction
 * thresholds and reserved resources. Paths and addresses are ignored, because they belong to
 * another Kubernetes distribution. Pure.
 */
final class KubeletDocument {
  static final String KIND = "KubeletConfiguration";

  private KubeletDocument() {}

  /**
   * Adds the settings to the translation. A document that the kubelet would reject is ignored
   * entirely.
   */
  static void translate(JsonObject document, Translation translation) {
    JsonObject chosen = new JsonObject();
    document.forEach((name, value) -> {
      // kubeadm writes 0s for unset durations.
      if (value != null && !value.equals("0s") && !Set.of("apiVersion", "kind").contains(name)) {
        chosen.put(name, value);
      }
    });
    JsonObject rest = chosen.deepCopy();
    try {
      KubeletSettings unused = KubeletSettings.of(rest);
    } catch (IllegalArgumentException wrong) {
      translation.withoutMeaning().add("all of " + KIND + " (" + wrong.getMessage() + ")");
      return;
    }
    for (String name : List.copyOf(chosen.keys())) {
      // kubeadm keeps its own control plane manifests in staticPodPath.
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
