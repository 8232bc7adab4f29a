package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SELinuxOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.runtime.SeLinuxRelabelPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the SELinux context with which a PV is mounted, so that its files need not be relabeled
 * one by one (KEP-1710).
 *
 * @param root the root of the host's file system
 */
record SeLinuxMountContext(Path root) {
  /** A pod's author must not be able to add other mount options. */
  private static final Pattern LABEL = Pattern.compile("[\\w.:,-]{1,1024}");

  /**
   * Returns the metadata of a pod's volume with its label. All pods on a node share one mount, and
   * so one label.
   *
   * @param others the volume's metadata in the other pods that use it
   * @throws IOException if {@link #label} fails, or another pod uses the volume with another label
   */
  CsiVolumeData addTo(
      CsiVolumeData data, CsiVolumeSpec volume, PodSpec pod, List<CsiVolumeData> others)
      throws IOException {
    // A volume that an earlier release mounted is relabeled until its last pod is gone.
    if (others.stream().anyMatch(other -> !other.has(CsiVolumeData.SELINUX_LABEL))) {
      return data;
    }
    String label = label(volume, pod);
    for (CsiVolumeData other : others) {
      if (!other.get(CsiVolumeData.SELINUX_LABEL).equals(label)) {
        throw new IOException(
            ("conflicting SELinux labels of volume %s: \"%s\" and \"%s\". Give the pods the same"
                    + " seLinuxOptions, or seLinuxChangePolicy: Recursive")
                .formatted(volume.name(), other.get(CsiVolumeData.SELINUX_LABEL), label));
      }
    }
    return data.with(CsiVolumeData.SELINUX_LABEL, label);
  }

  /**
   * Returns the value of the mount option {@code context}, or an empty string if there is none.
   *
   * @throws IOException if the label is invalid, or the pod's containers need different ones
   */
  String label(CsiVolumeSpec volume, PodSpec pod) throws IOException {
    PodSecurityContext shared = PodSpecDefaults.securityContext(pod);
    if (volume.isEphemeral()
        || volume.mountSettings().options().stream().anyMatch(one -> one.startsWith("context="))
        || "Recursive".equals(shared.getSeLinuxChangePolicy())
        || !SeLinuxRelabelPolicy.isEnabled(root)) {
      return "";
    }
    Set<String> labels = new TreeSet<>();
    for (Container container : PodSpecContainers.all(pod)) {
      if (container.getVolumeMounts().stream()
          .anyMatch(one -> one.getName().equals(volume.use().volume()))) {
        SELinuxOptions own = PodSpecDefaults.securityContext(container).getSeLinuxOptions();
        labels.add(fileLabel(own != null ? own : shared.getSeLinuxOptions()));
      }
    }
    if (labels.isEmpty() || labels.contains("")) {
      return "";
    }
    if (labels.size() > 1) {
      throw new IOException(
          "multiple SELinux labels found: "
              + String.join(",", labels)
              + ". Give the containers the same seLinuxOptions");
    }
    return labels.iterator().next();
  }

  /**
   * Returns an empty string if there is no level, because the container runtime then chooses one.
   */
  private String fileLabel(@Nullable SELinuxOptions options) throws IOException {
    if (options == null || options.getLevel() == null || options.getLevel().isEmpty()) {
      return "";
    }
    String[] label = defaultFileLabel().split(":", 4);
    if (label.length < 3) {
      return "";
    }
    String user =
        options.getUser() == null || options.getUser().isEmpty() ? label[0] : options.getUser();
    String joined = String.join(":", user, label[1], label[2], options.getLevel());
    if (!LABEL.matcher(joined).matches()) {
      throw new IOException("the user or level in seLinuxOptions is not valid in an SELinux label");
    }
    return joined;
  }

  /** Reads the same files as the container runtime. */
  private String defaultFileLabel() throws IOException {
    Path contexts = root.resolve("usr/share/containers/selinux/contexts");
    if (!Files.exists(contexts)) {
      String policy = setting(root.resolve("etc/selinux/config"), "SELINUXTYPE");
      contexts = root.resolve("etc/selinux").resolve(policy).resolve("contexts/lxc_contexts");
    }
    return setting(contexts, "file");
  }

  private static String setting(Path file, String key) throws IOException {
    Properties settings = new Properties();
    if (Files.exists(file)) {
      settings.load(new ByteArrayInputStream(Files.readAllBytes(file)));
    }
    return settings.getProperty(key, "").replace("\"", "").strip();
  }
}
