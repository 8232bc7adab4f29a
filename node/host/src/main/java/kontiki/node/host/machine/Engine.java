package kontiki.node.host.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;
import kontiki.node.host.cluster.Site;
import kontiki.node.host.images.ContainerdConfiguration;
import kontiki.node.host.images.DropIns;
import kontiki.node.host.images.HostFeatures;
import kontiki.node.host.registry.HostsDirectory;
import kontiki.node.host.registry.PrivateFiles;
import kontiki.node.host.registry.ProxyVariables;
import kontiki.node.host.registry.RegistryFiles;
import kontiki.node.host.registry.RegistrySettings;
import kontiki.node.host.registry.Toml;
import kontiki.node.kubelet.image.Architecture;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.proxy.program.CommandRunner;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfMade;

/** Prepares a node's containerd: its configuration and the images needed at startup. */
public final class Engine {

  /** The environment variable that identifies the configuration a containerd was started with. */
  public static final String CONFIGURATION_HASH = "KONTIKI_CONTAINERD_CONFIGURATION";

  private static final String HEADER =
      "# Generated; edits are overwritten. Put additions in node-settings/containerd.conf.d.\n";

  private Engine() {}

  /**
   * Generates the certificate of the runtime's streaming server if it is missing. The certificate
   * is long-lived and never renewed, because containerd reads it only at startup and a restart
   * would break open streams.
   */
  public static void certify(Layout layout, String node) throws IOException {
    SelfMade.makeLasting(
        CertificateSet.API_SERVER_NODE,
        layout.engineCertificate(node),
        layout.engineKey(node),
        List.of("127.0.0.1"),
        InstantSource.system().instant());
  }

  /**
   * Returns the CNI binary directory. containerd accepts only one, so it holds links to the plugins
   * of several directories.
   */
  public static Path cniPrograms(Layout layout, String node) {
    return layout.node(node).resolve("cni-bin");
  }

  /** Prepares the directories of a node's containerd, and writes its configuration. */
  public static void configure(Layout layout, String node) throws IOException {
    Path engine = layout.engine(node);
    for (String folder : List.of("root", "state", "opt", "runc")) {
      Files.createDirectories(engine.resolve(folder));
    }
    Files.createDirectories(layout.cniConfiguration(node));
    CniPluginDetector.prepare(cniPrograms(layout, node), Packages.cniPlugins());
    Files.createDirectories(hosts(layout, node));
    Files.createDirectories(layout.nodeSettings().resolve(DropIns.DIRECTORY));
    Site site = ClusterSpec.read(layout.spec()).map(ClusterSpec::site).orElse(Site.DEVELOPMENT);
    refresh(layout, site, node);
  }

  /** Rewrites the configuration files of a node's containerd that are out of date. */
  public static void refresh(ClusterSpec spec, String node) throws IOException {
    refresh(spec.layout(), spec.site(), node);
  }

  private static void refresh(Layout layout, Site site, String node) throws IOException {
    RegistryFiles registries = new RegistryFiles(layout);
    registries.locked(() -> {
      RegistrySettings settings = registries.effective();
      HostsDirectory hosts = new HostsDirectory(hosts(layout, node), settings);
      hosts.write();
      HostFeatures host = HostFeatures.of(Path.of("/"));
      JsonObject own = ContainerdConfiguration.of(layout, node, host, hosts.credentials());
      String configuration = Toml.write(new DropIns(layout, node).applyTo(own));
      SortedMap<String, String> variables = ProxyVariables.forRuntime(settings, site);
      variables.put(CONFIGURATION_HASH, Sha256.hex(configuration + variables));
      // Write the environment file last, because changing it restarts containerd.
      PrivateFiles.write(layout.node(node).resolve("containerd.toml"), HEADER + configuration);
      PrivateFiles.write(
          environmentFile(layout, node),
          variables.entrySet().stream()
              .map(variable -> variable.getKey() + "=" + variable.getValue() + "\n")
              .collect(Collectors.joining()));
    });
  }

  /**
   * Returns the variables to add to the environment of a node's containerd: the proxy, whose URL
   * may contain a password, and {@link #CONFIGURATION_HASH}. They change exactly when containerd
   * needs a restart. Reads one small file.
   */
  public static SortedMap<String, String> environment(Layout layout, String node) {
    SortedMap<String, String> variables = new TreeMap<>();
    try {
      PrivateFiles.readText(environmentFile(layout, node))
          .lines()
          .map(line -> line.split("=", 2))
          .filter(parts -> parts.length == 2)
          .forEach(parts -> variables.put(parts[0], parts[1]));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return variables;
  }

  /** Returns a warning for each setting of this host's nodes that has no effect. */
  public static List<String> warnings(ClusterSpec spec) throws IOException {
    Layout layout = spec.layout();
    RegistrySettings settings = new RegistryFiles(layout).effective();
    List<String> warnings = new ArrayList<>();
    for (NodePlace place : spec.places()) {
      for (Path file : new HostsDirectory(hosts(layout, place.name()), settings).overrides()) {
        warnings.add(file + " overrides the settings for its registry: delete it to use them");
      }
      new DropIns(layout, place.name()).error().ifPresent(warnings::add);
    }
    return warnings.stream().distinct().toList();
  }

  private static Path hosts(Layout layout, String node) {
    return layout.node(node).resolve("certs.d");
  }

  private static Path environmentFile(Layout layout, String node) {
    return layout.node(node).resolve("containerd.env");
  }

  /** Builds the archives of Kontiki's built-in images and returns their paths. */
  public static List<Path> makeImages(Layout layout) throws IOException {
    Files.createDirectories(layout.images());
    Path pause = layout.images().resolve("pause.tar");
    Path kubia = layout.images().resolve("kubia.tar");
    ImageArchive.pause(Architecture.host()).writeTo(pause);
    ImageArchive.kubia(Packages.busybox()).writeTo(kubia);
    return List.of(pause, kubia);
  }

  /** Imports image archives into a node's containerd. */
  public static void importImages(Layout layout, String node, List<Path> archives)
      throws IOException {
    for (Path archive : archives) {
      CommandRunner.run(
          "ctr",
          "--address",
          layout.engineSocket(node).toString(),
          "--namespace",
          "k8s.io",
          "images",
          "import",
          archive.toString());
    }
  }
}
