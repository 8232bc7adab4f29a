package kontiki.node.setup.host.containerd;

import java.nio.file.Path;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.setup.host.packages.ContainerdHostFeatures;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Generates the configuration of a node's containerd, in version 2 of the format, which containerd
 * 1.6 to 2.x can read. It shares no paths with a containerd installed on the host.
 */
public final class ContainerdConfiguration {
  static final String CRI = "io.containerd.grpc.v1.cri";
  static final String OPT = "io.containerd.internal.v1.opt";
  static final String NRI = "io.containerd.nri.v1.nri";

  private static final String GC = "io.containerd.gc.v1.scheduler";
  private static final String DIFF = "io.containerd.service.v1.diff-service";

  /**
   * containerd looks for garbage at an interval of its average GC pause divided by this fraction.
   * The default of 0.02 wakes an idle containerd ten times per second.
   */
  private static final double GC_PAUSE_FRACTION = 0.005;

  /** As in containerd's own systemd unit. */
  private static final int OOM_SCORE = -999;

  private ContainerdConfiguration() {}

  /** Returns the complete configuration, with the credentials as {@code registry.configs}. */
  public static JsonObject of(
      ClusterDataDirLayout layout,
      String node,
      ContainerdHostFeatures host,
      JsonObject credentials) {
    Path runtimeDirectory = layout.runtimeDirectory(node);
    JsonObject registry = JsonObject.of("config_path", layout.registryHosts(node).toString());
    registry.putUnlessEmpty("configs", credentials);
    return JsonObject.of()
        .put("version", 2L)
        .put("root", runtimeDirectory.resolve("root").toString())
        .put("state", runtimeDirectory.resolve("state").toString())
        .put("oom_score", host.canLowerOomScore() ? OOM_SCORE : 0L)
        .put(
            "disabled_plugins",
            JsonArray.of(
                "io.containerd.snapshotter.v1.btrfs",
                "io.containerd.snapshotter.v1.zfs",
                "io.containerd.snapshotter.v1.aufs",
                "io.containerd.snapshotter.v1.devmapper",
                "io.containerd.internal.v1.tracing",
                "io.containerd.tracing.processor.v1.otlp"))
        .put("grpc", JsonObject.of("address", layout.runtimeSocket(node).toString()))
        .put(
            "plugins",
            JsonObject.of()
                .put(GC, JsonObject.of("pause_threshold", GC_PAUSE_FRACTION))
                .put(DIFF, JsonObject.of("sync_fs", true))
                .put(OPT, JsonObject.of("path", runtimeDirectory.resolve("opt").toString()))
                .put(
                    NRI,
                    JsonObject.of(
                        "socket_path",
                        layout.runtimeSocket(node).resolveSibling("nri.sock").toString()))
                .put(CRI, cri(layout, node, host).put("registry", registry)));
  }

  /** Exec and port-forward are streamed on the node's loopback, to the kubelet, over TLS. */
  private static JsonObject cri(
      ClusterDataDirLayout layout, String node, ContainerdHostFeatures host) {
    JsonObject options =
        JsonObject.of(
            "SystemdCgroup",
            false,
            "Root",
            layout.runtimeDirectory(node).resolve("runc").toString());
    JsonObject runc = JsonObject.of("runtime_type", "io.containerd.runc.v2", "options", options);
    return JsonObject.of()
        .put("sandbox_image", ImageArchive.SANDBOX)
        // Without it, a power cut soon after a pull leaves the image's files empty for good.
        .put("image_pull_with_sync_fs", true)
        .put("netns_mounts_under_state_dir", true)
        .put("stream_server_address", "127.0.0.1")
        .put("stream_server_port", "0")
        .put("enable_tls_streaming", true)
        .put("enable_cdi", true)
        .put("disable_apparmor", !host.appArmor())
        .put("enable_selinux", host.seLinux())
        .put("restrict_oom_score_adj", !host.canLowerOomScore())
        .put(
            "x509_key_pair_streaming",
            JsonObject.of(
                "tls_cert_file", layout.runtimeCertificate(node).toString(),
                "tls_key_file", layout.runtimeKey(node).toString()))
        .put(
            "cni",
            JsonObject.of(
                "bin_dir", ContainerdSetup.cniBinDirectory(layout, node).toString(),
                "conf_dir", layout.cniConfiguration(node).toString()))
        .put(
            "containerd",
            JsonObject.of(
                "default_runtime_name",
                "runc",
                "snapshotter",
                ContainerdDropIns.OVERLAYFS,
                "runtimes",
                JsonObject.of("runc", runc)));
  }
}
