package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.cli.Step;
import kontiki.node.setup.host.registry.HttpProxyVariables;
import kontiki.node.setup.host.registry.RegistryAddresses;
import kontiki.node.setup.host.registry.RegistryFlagParser;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.host.registry.RegistrySettingsStore;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpFamily;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin for the image registry flags. Call {@link #check} first, then {@link #save}. */
public final class RegistryFlags {
  public static final String MIRROR = "--registry-mirror";
  public static final String INSECURE = "--insecure-registry";
  public static final String CA = "--registry-ca";
  public static final String CREDENTIALS = "--registry-credentials";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = MIRROR,
      split = ",",
      paramLabel = "URL",
      description = "Pull Docker Hub's images from this mirror. Several are tried in order.")
  private List<String> mirrors = List.of();

  @Option(
      names = INSECURE,
      split = ",",
      paramLabel = "HOST",
      description = "Allow plain HTTP and unverified TLS for this HOST or HOST:PORT.")
  private List<String> insecure = List.of();

  @Option(
      names = CA,
      paramLabel = "HOST=FILE",
      description = "Trust the CA in this PEM file for a registry or mirror. Repeatable.")
  private List<String> cas = List.of();

  @Option(
      names = CREDENTIALS,
      paramLabel = "[HOST=]FILE",
      description =
          "Log in with Docker's config.json, or to HOST with a file that contains USER:PASSWORD."
              + " '-' is standard input. Repeatable.")
  private List<String> credentials = List.of();

  private RegistrySettings change = RegistrySettings.NONE;
  private boolean hasChanged;

  /**
   * Reads and validates the flags and the files they name, before anything is changed.
   *
   * @throws ParameterException if a flag is invalid
   */
  public void check() throws IOException {
    check(System.in);
  }

  void check(InputStream standardInput) throws IOException {
    RegistryFlagParser inputs = new RegistryFlagParser(standardInput, this::warn);
    String flag = MIRROR;
    try {
      if (!mirrors.isEmpty()) {
        change = change.withMirrors(mirrors.stream().map(RegistryAddresses::mirror).toList());
      }
      flag = INSECURE;
      for (String value : insecure) {
        change = change.followedBy(inputs.insecure(value));
      }
      flag = CA;
      for (String value : cas) {
        change = change.followedBy(inputs.ca(value));
      }
      flag = CREDENTIALS;
      for (String value : credentials) {
        change = change.followedBy(inputs.credentials(value));
      }
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), flag + ": " + invalid.getMessage());
    }
  }

  /**
   * Returns the step that saves the flags and the proxy variables of this command's environment;
   * none if there are none. Other settings are kept. A running cluster applies them within seconds.
   */
  public List<Step> save(ClusterSpec cluster) {
    RegistrySettings all = change(cluster);
    try {
      all = all.followedBy(proxy(cluster, System.getenv()));
    } catch (IllegalArgumentException unusable) {
      // The variables may be meant for other programs, so they do not stop the cluster.
      warn("image pulls will not use the proxy of this environment: " + unusable.getMessage());
    }
    RegistrySettings settings = all;
    String effect = "Save the registry settings: " + summary(all) + ".";
    return all.isEmpty()
        ? List.of()
        : List.of(new Step("save-registries", effect, () -> save(cluster, settings)));
  }

  private void save(ClusterSpec cluster, RegistrySettings all) throws IOException {
    RegistrySettingsStore files = new RegistrySettingsStore(cluster.layout());
    RegistrySettings before = files.effective();
    if (spec.name().equals("join")
        || SystemdServiceControl.isInsideUnit()
        || !cluster.hasControlPlane()) {
      files.changeHost(all);
    } else {
      files.changeCluster(cluster, all);
    }
    spec.commandLine().getOut().println("Saved the registry settings: " + summary(all) + ".");
    hasChanged = !files.effective().equals(before);
  }

  /** Returns whether the step of {@link #save} has changed this host's settings. */
  public boolean hasChanged() {
    return hasChanged;
  }

  /** Returns the change that the flags describe. */
  public RegistrySettings change(ClusterSpec cluster) {
    for (String mirror : change.mirrors()) {
      Optional<String> problem = unreachable(cluster, mirror);
      if (problem.isPresent()) {
        throw new ParameterException(spec.commandLine(), MIRROR + ": " + problem.get());
      }
    }
    Stream.of(Kind.INSECURE, Kind.CA, Kind.CREDENTIALS)
        .flatMap(kind -> change.all(kind).keySet().stream())
        .distinct()
        .forEach(host -> unreachable(cluster, host).ifPresent(this::warn));
    return change;
  }

  /**
   * Returns the change that saves an environment's proxy variables.
   *
   * @throws IllegalArgumentException if the nodes cannot use the proxy
   */
  public static RegistrySettings proxy(ClusterSpec cluster, Map<String, String> environment) {
    RegistrySettings proxy = HttpProxyVariables.capture(environment);
    proxy
        .all(Kind.PROXY)
        .forEach((name, url) -> {
          Optional<String> problem =
              name.equals("NO_PROXY") ? Optional.empty() : unreachable(cluster, url);
          if (problem.isPresent()) {
            throw new IllegalArgumentException(name + ": " + problem.get());
          }
        });
    return proxy;
  }

  private static Optional<String> unreachable(ClusterSpec cluster, String url) {
    if (cluster.network().isHostNode() || !RegistryAddresses.isLoopback(url)) {
      return Optional.empty();
    }
    return Optional.of(
        RegistryAddresses.hostOf(url)
            + " is this host's loopback address, which the nodes cannot reach from their network"
            + " namespaces. Make the server listen on "
            + cluster.slot().hostIp(IpFamily.IPV4)
            + " or on all addresses, and use "
            + cluster.slot().hostIp(IpFamily.IPV4)
            + " in its place");
  }

  private static String summary(RegistrySettings change) {
    return Stream.of(Kind.values())
        .filter(kind -> !change.all(kind).isEmpty())
        .map(RegistryFlags::label)
        .collect(Collectors.joining(", "));
  }

  private void warn(String warning) {
    spec.commandLine().getErr().println("warning: " + warning);
  }

  public static String label(Kind kind) {
    return switch (kind) {
      case MIRRORS -> "mirror";
      case INSECURE -> "insecure";
      case CA -> "CA";
      case CREDENTIALS -> "credentials";
      case PROXY -> "proxy";
    };
  }
}
