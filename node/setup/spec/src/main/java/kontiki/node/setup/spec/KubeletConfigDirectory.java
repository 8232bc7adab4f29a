package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfigFlags;
import kontiki.node.kubelet.settings.ShutdownSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import picocli.CommandLine;

/**
 * The directory in which users configure a node's kubelet. Kontiki's defaults are a file rather
 * than flags, because flags would override the user's files.
 */
public final class KubeletConfigDirectory {
  private final Path root;
  private final boolean isHostNode;
  private final boolean isHardened;
  private final Path resolvConf;

  public KubeletConfigDirectory(ClusterSpec spec, String node) {
    this.root = spec.layout().nodeSettings().resolve(node);
    this.isHostNode = spec.network().isHostNode();
    this.isHardened = spec.arguments().isHardened();
    this.resolvConf = spec.layout().nodeResolvConf();
  }

  /** The names differ, so that {@code --hardened} changes the flags, which restarts the kubelet. */
  private Path defaults() {
    return root.resolve(isHardened ? "hardened-defaults.yaml" : "defaults.yaml");
  }

  private Path kubeadmConfig() {
    return dropIns().resolve("00-kubeadm.conf");
  }

  public Path dropIns() {
    return root.resolve("kubelet.conf.d");
  }

  /** Creates the directories and writes the defaults. The user's files are kept. */
  public void prepare() throws IOException {
    Files.createDirectories(dropIns());
    Path manifests = Files.createDirectories(root.resolve("manifests"));
    JsonObject fields = JsonObject.of("staticPodPath", manifests.toString());
    if (isHostNode) {
      fields.put("podLogsDir", PodPaths.STANDARD_LOG_ROOT.toString());
    } else {
      fields.put("resolvConf", resolvConf.toString());
      // Absolute thresholds, because a percentage of a general-purpose disk would be too large.
      // The field replaces all default thresholds, so it repeats those for memory and inodes.
      fields.put(
          "evictionHard",
          JsonObject.of(
              "memory.available", "100Mi",
              "nodefs.available", "1Gi",
              "nodefs.inodesFree", "5%",
              "imagefs.available", "1Gi",
              "imagefs.inodesFree", "5%"));
    }
    // Short, because a small cluster has few other nodes to schedule on in the meantime.
    fields.put("evictionPressureTransitionPeriod", "30s");
    if (isHardened) {
      HardeningProfile.addKubeletDefaults(fields);
    }
    String text =
        "# Rewritten at each start. Put your settings in kubelet.conf.d.\n" + document(fields);
    DurableFiles.write(defaults(), text.getBytes(StandardCharsets.UTF_8), DurableFiles.OWNER_ONLY);
    if (Files.exists(kubeadmConfig())) {
      // An earlier release let all users read it.
      Files.setPosixFilePermissions(kubeadmConfig(), DurableFiles.OWNER_ONLY);
    }
  }

  /** Saves the KubeletConfiguration of {@code init} or {@code join} as the first drop-in. */
  public void saveKubeadmConfig(String document) throws IOException {
    Files.createDirectories(dropIns());
    DurableFiles.write(
        kubeadmConfig(), document.getBytes(StandardCharsets.UTF_8), DurableFiles.OWNER_ONLY);
  }

  /** Returns the YAML of a KubeletConfiguration with these fields. */
  public static String document(JsonObject fields) {
    JsonObject document =
        JsonObject.of(
            "apiVersion", "kubelet.config.k8s.io/v1beta1", "kind", "KubeletConfiguration");
    fields.forEach(document::put);
    return Yaml.write(document);
  }

  /** Returns the kubelet flags that point to the files currently in this directory. */
  public List<String> flags() {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--config=" + defaults(), "--config-dir=" + dropIns(), "--exit-on-config-change"));
    Path providers = root.resolve("credential-providers.yaml");
    if (Files.exists(providers)) {
      flags.add("--image-credential-provider-config=" + providers);
      flags.add("--image-credential-provider-bin-dir=" + root.resolve("credential-providers"));
    }
    return flags;
  }

  /**
   * Returns how long the kubelet may take to stop its pods when the host shuts down.
   *
   * @throws IOException if a file is invalid
   */
  public Duration shutdownGracePeriod() throws IOException {
    if (!Files.isDirectory(dropIns())) {
      return Duration.ZERO;
    }
    KubeletConfigFlags settings =
        CommandLine.populateCommand(new KubeletConfigFlags(), "--config-dir=" + dropIns());
    try {
      return ShutdownSettings.of(settings.loadFiles()).groups().stream()
          .map(ShutdownSettings.PriorityGroup::gracePeriod)
          .reduce(Duration.ZERO, Duration::plus);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(dropIns() + ": " + invalid.getMessage(), invalid);
    }
  }
}
