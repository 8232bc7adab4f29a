package kontiki.node.setup.cli.kubeadm;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.node.kubelet.settings.ConfigFields;
import kontiki.node.kubelet.settings.ConfigFileFields;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.node.kubelet.settings.RegistrationSettings;
import kontiki.node.setup.spec.KubeletConfigDirectory;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Extracts the supported settings from the KubeletConfiguration in a kubeadm file, such as eviction
 * thresholds and reserved resources. Paths and addresses are ignored, because they belong to
 * another Kubernetes distribution. Pure.
 */
final class KubeletConfigTranslator {
  static final String KIND = "KubeletConfiguration";

  /** kubeadm keeps its own control plane manifests in staticPodPath. */
  private static final Set<String> HOST_FIELDS =
      Set.of(
          "authentication.x509.clientCAFile",
          "cgroupDriver",
          "cgroupRoot",
          "clusterDNS",
          "clusterDomain",
          "containerRuntimeEndpoint",
          "oomScoreAdj",
          "podLogsDir",
          "port",
          "providerID",
          "registerNode",
          "staticPodPath",
          "tlsCertFile",
          "tlsPrivateKeyFile");

  private KubeletConfigTranslator() {}

  /** Adds the settings to the translation, or none if the kubelet would reject the document. */
  static void translate(JsonObject document, FlagsFromKubeadmConfig translation) {
    JsonObject given = new JsonObject();
    document.forEach((name, value) -> {
      // kubeadm writes 0s for unset durations.
      if (!"0s".equals(value) && !Set.of("apiVersion", "kind").contains(name)) {
        given.put(name, value);
      }
    });
    ConfigFileFields fields = ConfigFileFields.of(given);
    JsonObject settings = fields.implemented();
    List<String> ignored = new ArrayList<>(fields.ignored().keySet());
    settings.keys().stream().filter(HOST_FIELDS::contains).forEach(ignored::add);
    HOST_FIELDS.forEach(settings::remove);
    try {
      var _ = KubeletSettings.of(new ConfigFields(settings).nested());
    } catch (IllegalArgumentException invalid) {
      translation.refused().put(KIND, String.valueOf(invalid.getMessage()));
      return;
    }
    ignored.forEach(name -> translation.ignored().add(KIND + "." + name));
    fields
        .refused()
        .forEach((name, reason) -> translation.refused().put(KIND + "." + name, reason));
    // Nodes that join later inherit the document, but must not inherit this node's taints.
    for (JsonObject taint : settings.objects("registerWithTaints")) {
      add(translation, KubeadmFile.TAINTS_FLAG, RegistrationSettings.formatTaint(taint));
    }
    settings.remove("registerWithTaints");
    if (!settings.isEmpty()) {
      String text = KubeletConfigDirectory.document(new ConfigFields(settings).nested());
      add(translation, KubeadmFile.KUBELET_FLAG, text);
    }
  }

  private static void add(FlagsFromKubeadmConfig translation, String flag, String value) {
    translation.flags().add(new FlagsFromKubeadmConfig.Flag(flag, value));
  }
}
