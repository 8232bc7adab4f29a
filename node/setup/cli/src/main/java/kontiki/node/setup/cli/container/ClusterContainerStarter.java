package kontiki.node.setup.cli.container;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import kontiki.base.cli.Step;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;

/**
 * The steps of {@code kontiki up --container}. All data is in the volume, so a container that is
 * stopped or has other settings is replaced.
 */
public final class ClusterContainerStarter {
  /** What the image's script run-cluster prints. */
  private static final String READY = "The cluster is ready.";

  static final String DATA = "/var/lib/kontiki";

  private final ClusterContainer cluster;
  private final ContainerProgram program;
  private final ContainerSettings settings;
  private final PrintWriter out;

  public ClusterContainerStarter(
      ClusterContainer cluster, ContainerSettings settings, PrintWriter out) {
    this.cluster = cluster;
    this.program = cluster.program;
    this.settings = settings;
    this.out = out;
  }

  /** {@code flags} are those for 'up' in the container. */
  public List<Step> steps(List<String> flags) throws IOException {
    cluster.checkOwned();
    Path kubeconfig = UserKubeconfig.locate();
    new UserKubeconfig(kubeconfig).check(cluster.context());
    List<Step> steps = new ArrayList<>();
    if (cluster.isRunning() && !settings.isChanged(cluster)) {
      steps.add(new Step("apply-settings", "Run 'up' in the container.", () -> update(flags)));
    } else {
      steps.addAll(startSteps(flags));
    }
    String effect = "Add the context %s to %s.".formatted(cluster.context(), kubeconfig);
    steps.add(new Step("add-context", effect, () -> addContext(kubeconfig)));
    return steps;
  }

  private List<Step> startSteps(List<String> flags) throws IOException {
    String image = settings.image(cluster);
    if (!program.tryRun(List.of("image", "inspect", "--", image)).isSuccess()) {
      throw new IOException(
          "%1$s has no image %2$s: load it with '%1$s load -i kontiki_VERSION_ARCH.image.tar', or pull one and name it with --image"
              .formatted(program.name(), image));
    }
    List<Step> steps = new ArrayList<>();
    if (cluster.isRunning()) {
      steps.add(cluster.stopStep());
    }
    if (cluster.exists()) {
      steps.add(cluster.removeStep());
    }
    if (!cluster.hasVolume()) {
      String label = "--label=" + ClusterContainer.LABEL + "=" + cluster.name;
      steps.add(
          new Step(
              "create-volume",
              "Create the volume %s.".formatted(cluster.name),
              () -> program.run("volume", "create", label, cluster.name)));
    }
    String effect =
        "Run %s in the privileged container %s, and wait until the nodes are Ready."
            .formatted(image, cluster.name);
    steps.add(new Step("start-container", effect, () -> start(flags)).andThen(this::awaitReady));
    return steps;
  }

  private void start(List<String> flags) throws IOException {
    out.printf("Starting the container %s with %s ...%n", cluster.name, program.name());
    List<String> run =
        new ArrayList<>(
            List.of(
                "run",
                "--detach",
                "--privileged",
                "--cgroupns=private",
                "--userns=host",
                "--pids-limit=-1",
                "--pull=never",
                "--log-driver=json-file",
                "--stop-timeout=" + ClusterContainer.STOP_SECONDS,
                "--name=" + cluster.name,
                "--volume=" + cluster.name + ":" + DATA));
    settings.labels(cluster).forEach((key, value) -> run.add("--label=" + key + "=" + value));
    PublishedPort.withDefaults(settings.ports(cluster), PublishedPort::isInUse)
        .forEach(port -> run.add("--publish=127.0.0.1:" + port));
    // Without their values, which can have a password.
    System.getenv().keySet().stream()
        .filter(name -> RegistrySettings.PROXY_VARIABLES.contains(name.toUpperCase(Locale.ROOT)))
        .forEach(name -> run.add("--env=" + name));
    run.addAll(List.of(settings.image(cluster), "up"));
    run.addAll(flags);
    var _ = program.run(run.toArray(String[]::new));
  }

  /** Needs no timeout, because the container exits when one of its own expires. */
  private void awaitReady() throws IOException {
    Process logs =
        program
            .command(List.of("logs", "--follow", cluster.name))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader lines = logs.inputReader(StandardCharsets.UTF_8)) {
      for (String line; (line = lines.readLine()) != null; ) {
        if (line.equals(READY)) {
          return;
        }
        out.println(line);
      }
    } finally {
      logs.destroy();
    }
    throw new IOException(
        "the container exited: fix the cause above and try again, or delete the cluster with '%s'"
            .formatted(cluster.command("down")));
  }

  private void update(List<String> flags) throws IOException, InterruptedException {
    // A container that has only just started is not yet prepared for 'up'.
    var _ = program.run("exec", cluster.name, "run-cluster", "--wait");
    if (cluster.run("up", flags) != 0) {
      throw new IOException("'up' failed in the container: fix the cause above, and try again");
    }
  }

  private void addContext(Path file) throws IOException, InterruptedException {
    JsonObject ports =
        program
            .container(cluster.name)
            .orElseGet(JsonObject::of)
            .objectOrEmpty("HostConfig", "PortBindings");
    String admin = program.run("exec", cluster.name, "cat", DATA + "/admin.kubeconfig");
    String server = "https://" + address(ports, PublishedPort.API_SERVER);
    KubeConfig config = renamed(admin, cluster.context(), server);
    try (ApiClient api = ApiClient.connect(config, "kontiki")) {
      api.get("/version");
    } catch (ApiException unreachable) {
      throw new IOException(
          "the cluster is running, but %s does not respond (%s): check that %s runs on this machine, or forward that port"
              .formatted(server, unreachable.getMessage(), program.name()),
          unreachable);
    }
    new UserKubeconfig(file).merge(config, List.of());
    out.println(
        """

        The context %s is in %s, with the API server %s.
        With --gateway, Ingresses are at http://%s and https://%s. Now try:
          %s ctl get nodes
          %s app:1
        '%s' deletes the cluster and all its data.\
        """
            .formatted(
                cluster.context(),
                file,
                server,
                address(ports, PublishedPort.HTTP),
                address(ports, PublishedPort.HTTPS),
                ProgramName.NAME,
                cluster.command("image load"),
                cluster.command("down")));
  }

  private static String address(JsonObject bindings, int port) {
    return "127.0.0.1:" + bindings.objects(port + "/tcp").getFirst().string("HostPort");
  }

  /**
   * Takes only the certificates, so that a container cannot add a credential plugin to the host.
   */
  private static KubeConfig renamed(String kubeconfig, String context, String server) {
    JsonObject document =
        Yaml.parseObject(kubeconfig.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {});
    return KubeConfig.of(
        context,
        context,
        server,
        pem(document, "cluster", "certificate-authority-data"),
        pem(document, "user", "client-certificate-data"),
        pem(document, "user", "client-key-data"));
  }

  private static String pem(JsonObject kubeconfig, String kind, String key) {
    String data = kubeconfig.objects(kind + "s").getFirst().stringOrEmpty(kind, key);
    return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
  }
}
