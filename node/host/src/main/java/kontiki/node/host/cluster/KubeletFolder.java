package kontiki.node.host.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.kubelet.settings.SettingsFlags;
import kontiki.node.kubelet.shutdown.ShutdownSettings;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import picocli.CommandLine;

/**
 * The folder in which people tell a node's kubelet what they want. Its defaults are a file, and no
 * flags, which would count before the files of people.
 */
public final class KubeletFolder {
  private final Path root;
  private final boolean isMachine;
  private final Path resolvConf;

  public KubeletFolder(ClusterSpec spec, String node) {
    this.root = spec.layout().nodeSettings().resolve(node);
    this.isMachine = spec.site().isMachine();
    this.resolvConf = spec.layout().nodeResolvConf();
  }

  private Path defaults() {
    return root.resolve("defaults.yaml");
  }

  private Path dropIns() {
    return root.resolve("kubelet.conf.d");
  }

  /** Makes the folders and the defaults; what people have put there stays. */
  public void prepare() throws IOException {
    Files.createDirectories(dropIns());
    Path manifests = Files.createDirectories(root.resolve("manifests"));
    JsonObject fields = JsonObject.of("staticPodPath", manifests.toString());
    if (!isMachine) {
      fields.put("resolvConf", resolvConf.toString());
      // A share of the disk would be much of one that people have for other things too.
      fields.put(
          "evictionHard",
          JsonObject.of(
              "memory.available", "100Mi", "nodefs.available", "1Gi", "imagefs.available", "1Gi"));
      // There are few nodes to go to meanwhile.
      fields.put("evictionPressureTransitionPeriod", "30s");
    }
    ClusterSpec.writeWhole(
        defaults(),
        "# Written at each start. Yours belong into kubelet.conf.d.\n" + document(fields));
  }

  /**
   * Keeps what {@code init} or {@code join} was told, as the first of the drop-ins.
   *
   * @param document a KubeletConfiguration; empty for none
   */
  public void takeOver(String document) throws IOException {
    if (!document.isEmpty()) {
      Files.createDirectories(dropIns());
      ClusterSpec.writeWhole(dropIns().resolve("00-kubeadm.conf"), document);
    }
  }

  /** The text of a KubeletConfiguration with these fields. */
  public static String document(JsonObject fields) {
    JsonObject whole =
        JsonObject.of(
            "apiVersion", "kubelet.config.k8s.io/v1beta1", "kind", "KubeletConfiguration");
    fields.forEach(whole::put);
    return Yaml.write(whole);
  }

  /** By which the kubelet finds what is there now. */
  public List<String> flags() {
    List<String> flags =
        new ArrayList<>(List.of("--config=" + defaults(), "--config-dir=" + dropIns()));
    Path providers = root.resolve("credential-providers.yaml");
    if (Files.exists(providers)) {
      flags.add("--image-credential-provider-config=" + providers);
      flags.add("--image-credential-provider-bin-dir=" + root.resolve("credential-providers"));
    }
    return flags;
  }

  /**
   * How long the kubelet may take to end its pods when the machine shuts down.
   *
   * @throws IOException a file is wrong
   */
  public Duration shutdownTime() throws IOException {
    if (!Files.isDirectory(dropIns())) {
      return Duration.ZERO;
    }
    SettingsFlags settings =
        CommandLine.populateCommand(new SettingsFlags(), "--config-dir=" + dropIns());
    try {
      return ShutdownSettings.of(settings.files()).groups().stream()
          .map(ShutdownSettings.Group::time)
          .reduce(Duration.ZERO, Duration::plus);
    } catch (IllegalArgumentException wrong) {
      throw new IOException(dropIns() + ": " + wrong.getMessage(), wrong);
    }
  }
}
