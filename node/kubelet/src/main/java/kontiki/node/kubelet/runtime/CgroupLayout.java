package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.Qos;
import kontiki.node.kubelet.settings.CgroupSettings.Driver;
import kontiki.node.kubelet.settings.KubeletConfig;

/**
 * The paths of the pods' cgroups below the cgroup mount point, with Kubernetes' names. With the
 * systemd driver, each level is a slice: {@code /kubepods.slice/kubepods-burstable.slice}.
 *
 * @param root the parent of {@code kubepods}; starts with a slash
 */
public record CgroupLayout(String root, Driver driver) {
  /** Returns where the cgroups of a kubelet's pods are. */
  public static CgroupLayout of(KubeletConfig config) {
    return new CgroupLayout(config.cgroupRoot(), config.settings().cgroups().driver());
  }

  /** Returns the path of {@link #root} itself. */
  public String rootPath() {
    return path("");
  }

  public String allPods() {
    return qos(Qos.GUARANTEED);
  }

  /** Returns the parent of the pods of a QoS class. */
  public String qos(Qos qos) {
    return path("/kubepods" + qos.cgroup());
  }

  public String pod(Pod pod) {
    return pod(PodCgroupResourceCalculator.qos(pod.getSpec()), pod.getMetadata().getUid());
  }

  public String pod(Qos qos, String uid) {
    return path("/kubepods" + qos.cgroup() + "/pod" + uid);
  }

  /** Returns the cgroup that containerd creates for a container in the pod's cgroup. */
  public static String container(String podCgroup, String id) {
    return podCgroup
        + "/"
        + (SystemdSlices.isSlice(podCgroup) ? "cri-containerd-" + id + ".scope" : id);
  }

  private String path(String below) {
    if (driver == Driver.CGROUPFS) {
      return Path.of(root, below).toString();
    }
    // A root that is already a slice has all its parents in its name.
    String names =
        SystemdSlices.isSlice(root)
            ? root.replaceAll("^.*/|\\.slice$", "").replace('-', '/')
            : root;
    StringBuilder path = new StringBuilder();
    String slice = "";
    for (Path name : Path.of(names, below)) {
      slice += (slice.isEmpty() ? "" : "-") + name.toString().replace('-', '_');
      path.append('/').append(slice).append(".slice");
    }
    return path.toString();
  }
}
