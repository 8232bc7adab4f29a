package kontiki.node.host.configuration;

import java.util.List;
import java.util.Set;
import kontiki.node.host.cluster.KubeletConfigDirectory;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Extracts the supported settings from the KubeletConfiguration in a kubeadm file, such as eviction
 * thresholds and reserved resources. Paths and addresses are ignored, because they belong to
 * another Kubernetes distribution. Pure.
 */
final class KubeletConfigTranslator {
  static final String KIND = "KubeletConfiguration";

  private KubeletConfigTranslator() {}

  /** Adds the settings to the translation, or none if the kubelet would reject the document. */
  static void translate(JsonObject document, FlagsFromKubeadmConfig translation) {
    JsonObject settings = new JsonObject();
    document.forEach((name, value) -> {
      // kubeadm writes 0s for unset durations.
      if (value != null && !value.equals("0s") && !Set.of("apiVersion", "kind").contains(name)) {
        settings.put(name, value);
      }
    });
    JsonObject unsupported = settings.deepCopy();
    try {
      var _ = KubeletSettings.of(unsupported);
    } catch (IllegalArgumentException invalid) {
      translation.ignored().add("all of " + KIND + " (" + invalid.getMessage() + ")");
      return;
    }
    for (String name : List.copyOf(settings.keys())) {
      // kubeadm keeps its own control plane manifests in staticPodPath.
      if (unsupported.has(name) || name.equals("staticPodPath")) {
        settings.remove(name);
        translation.ignored().add(KIND + "." + name);
      }
    }
    if (!settings.isEmpty()) {
      translation
          .flags()
          .add(
              new FlagsFromKubeadmConfig.Flag(
                  KubeadmFile.KUBELET_FLAG, KubeletConfigDirectory.document(settings)));
    }
  }
}
