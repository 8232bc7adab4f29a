package kontiki.node.setup.cli.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.cli.kubeadm.ComponentFlagValidator;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.KubeletConfigDirectory;

/**
 * Checks that this release accepts a host's saved flags and their files, while the earlier release,
 * which may have ignored a setting, still runs.
 */
final class SavedSettingsCheck {
  private SavedSettingsCheck() {}

  /** Throws if the API server or a kubelet would not start. */
  static void require(ClusterSpec cluster) throws IOException {
    if (cluster.hasControlPlane()) {
      check(ConfigurableComponent.APISERVER, cluster.arguments().of("apiserver"));
    }
    for (var node : cluster.localNodes()) {
      List<String> flags = new ArrayList<>(cluster.arguments().of("kubelet"));
      Path dropIns = new KubeletConfigDirectory(cluster, node.name()).dropIns();
      if (Files.isDirectory(dropIns)) {
        flags.add("config-dir=" + dropIns);
      }
      check(ConfigurableComponent.KUBELET, flags);
    }
  }

  private static void check(ConfigurableComponent component, List<String> flags)
      throws IOException {
    try {
      if (component == ConfigurableComponent.KUBELET) {
        ComponentFlagValidator.checkLocalKubelet(flags);
      } else {
        var _ = ComponentFlagValidator.check(component, flags);
      }
    } catch (IllegalArgumentException refused) {
      throw new IOException(
          "nothing was restarted, because this release's %s would not start with %s: %s"
              .formatted(
                  component.commandName(),
                  component == ConfigurableComponent.KUBELET
                      ? "its flags and the files in kubelet.conf.d"
                      : "its flags and their files",
                  refused.getMessage()),
          refused);
    }
  }
}
