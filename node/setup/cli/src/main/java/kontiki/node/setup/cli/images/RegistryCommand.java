package kontiki.node.setup.cli.images;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.Release;
import kontiki.base.cli.ClusterNames;
import kontiki.base.time.Poller;
import kontiki.node.setup.cli.HostCommand;
import kontiki.node.setup.cli.options.RegistryFlags;
import kontiki.node.setup.host.containerd.ContainerdSetup;
import kontiki.node.setup.host.containerd.RuntimeRestartWaiter;
import kontiki.node.setup.host.registry.HttpProxyVariables;
import kontiki.node.setup.host.registry.RegistryAddresses;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.host.registry.RegistrySettings.Kind;
import kontiki.node.setup.host.registry.RegistrySettingsStore;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.pki.ca.Pem;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code kontiki registry}: shows and changes how nodes reach image registries. */
@Command(
    name = "registry",
    description = {
      "Show and change how nodes reach image registries, on a running or stopped cluster.",
      "Requires root. Containers keep running."
    },
    subcommands = {
      RegistryCommand.Show.class,
      RegistryCommand.Set.class,
      RegistryCommand.Remove.class
    },
    footer = {
      "",
      "Examples:",
      "  sudo " + ProgramName.IN_HELP + " registry show",
      "  sudo "
          + ProgramName.IN_HELP
          + " registry set --registry-mirror https://mirror.example.com",
      "  sudo " + ProgramName.IN_HELP + " registry set --registry-ca registry.example.com=ca.crt",
      "  sudo "
          + ProgramName.IN_HELP
          + " registry set --registry-credentials ~/.docker/config.json",
      "  sudo HTTPS_PROXY=http://proxy:3128 " + ProgramName.IN_HELP + " registry set --proxy",
      "  sudo " + ProgramName.IN_HELP + " registry remove --proxy"
    })
public final class RegistryCommand extends HostCommand {
  private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(10);
  private static final String LOCAL_HELP =
      "Change only this host's settings, as the flags of 'join' do.";

  @Option(
      names = "--data-dir",
      scope = ScopeType.INHERIT,
      paramLabel = "DIR",
      description = "The data directory (default: the running cluster's, or /var/lib/kontiki).")
  private @Nullable Path dataDirectory;

  @Option(
      names = {ClusterNames.FLAG, "--name"},
      scope = ScopeType.INHERIT,
      paramLabel = "NAME",
      converter = ClusterNames.Converter.class,
      description = ClusterNames.HELP)
  private @Nullable String clusterName;

  @Override
  public Integer call() throws IOException {
    ClusterSpec cluster = cluster();
    RegistrySettingsStore files = new RegistrySettingsStore(cluster.layout());
    PrintWriter out = out();
    if (files.effective().isEmpty()) {
      out.println("No registry settings: nodes pull directly, over verified HTTPS.");
    }
    print("All nodes:", files.clusterSettings());
    print("This host only:", files.hostSettings());
    if (!files.effective().all(Kind.PROXY).isEmpty()) {
      out.println(
          "Never proxied: "
              + String.join(",", HttpProxyVariables.noProxyEntries(cluster.network())));
    }
    if (!files.pending().isEmpty()) {
      out.println("Other hosts get the latest changes once this one reaches an API server.");
    }
    ContainerdSetup.warnings(cluster).forEach(this::warn);
    return 0;
  }

  private ClusterSpec cluster() throws IOException {
    Path directory = ClusterLocator.existingDirectory(clusterName, dataDirectory);
    return ClusterLocator.find(directory)
        .orElseThrow(() ->
            new IOException(
                "there is no cluster in "
                    + directory
                    + ": 'up', 'init' and 'join' take the same flags as 'registry set'"));
  }

  private void print(String heading, RegistrySettings settings) {
    PrintWriter out = out();
    if (!settings.isEmpty()) {
      out.println(heading);
    }
    for (Kind kind : Kind.values()) {
      for (Map.Entry<String, String> entry : settings.all(kind).entrySet()) {
        String detail = detail(kind, entry.getValue()).replaceAll("\\p{C}", "?");
        out.printf("  %-12s %-24s %s%n", RegistryFlags.label(kind), entry.getKey(), detail);
      }
    }
  }

  private static String detail(Kind kind, String value) {
    return switch (kind) {
      case MIRRORS -> value;
      case INSECURE -> value.replace("https", "unverified HTTPS").replace(" http", ", then http");
      case CA -> {
        List<X509Certificate> all = Pem.foreignCertificates(value, "the stored CA");
        yield all.getFirst().getSubjectX500Principal().getName()
            + ", expires "
            + all.getFirst().getNotAfter().toInstant()
            + (all.size() > 1 ? ", and " + (all.size() - 1) + " more" : "");
      }
      // Some registries take a token as the user name.
      case CREDENTIALS -> "(hidden)";
      case PROXY -> RegistryAddresses.printable(value);
    };
  }

  /** Saves a change, waits until it takes effect on this host, and prints the result. */
  private int apply(ClusterSpec cluster, boolean local, RegistrySettings change)
      throws IOException, InterruptedException {
    RegistrySettingsStore files = new RegistrySettingsStore(cluster.layout());
    if (local) {
      files.changeHost(change);
    } else if (cluster.hasControlPlane()) {
      files.changeCluster(cluster, change);
    } else {
      throw new IOException(
          "this host is a worker: run the command on a control plane to change all nodes, or add"
              + " --local to change only this one");
    }
    Optional<String> running =
        ClusterLocator.supervisor(cluster)
            .map(process -> process.variable(Release.VARIABLE).orElse(""));
    if (running.isPresent() && !running.get().equals(Release.current().toString())) {
      // The running supervisor may not provide the sandbox image that this release would configure.
      warn(
          "this host is running another release: to make sure that the settings take"
              + " effect, run '"
              + cluster.slot().command("upgrade apply")
              + "'");
    } else if (running.isPresent()) {
      ContainerdSetup.refresh(cluster);
      RuntimeRestartWaiter.await(cluster);
      Poller.until(PUBLISH_TIMEOUT, () -> files.pending().isEmpty());
    }
    return call();
  }

  private static RegistryCommand parent(CommandSpec spec) {
    return (RegistryCommand) spec.parent().userObject();
  }

  @Command(name = "show", aliases = "ls", description = "Show the settings, without passwords.")
  static final class Show extends HostCommand {
    @Override
    public Integer call() throws IOException {
      return parent(spec).call();
    }
  }

  @Command(
      name = "set",
      description = "Add or replace settings. The given mirrors replace the list of mirrors.",
      footer = {
        "",
        "Example:",
        "  sudo " + ProgramName.IN_HELP + " registry set --insecure-registry 10.200.0.1:5000"
      })
  static final class Set extends HostCommand {
    @Mixin private RegistryFlags flags = new RegistryFlags();

    @Option(
        names = "--proxy",
        description = "Pull through HTTP_PROXY, HTTPS_PROXY and NO_PROXY of this environment.")
    private boolean proxy;

    @Option(names = "--local", description = LOCAL_HELP)
    private boolean local;

    @Override
    public Integer call() throws IOException, InterruptedException {
      flags.check();
      ClusterSpec cluster = parent(spec).cluster();
      RegistrySettings change = flags.change(cluster);
      if (proxy) {
        RegistrySettings variables = RegistryFlags.proxy(cluster, System.getenv());
        if (variables.isEmpty()) {
          throw new IOException(
              "neither HTTP_PROXY nor HTTPS_PROXY is set; sudo drops them unless they come after"
                  + " it: sudo HTTPS_PROXY=URL "
                  + ProgramName.NAME
                  + " registry set --proxy");
        }
        change = change.followedBy(variables);
      }
      if (change.isEmpty()) {
        throw usageError("specify at least one setting");
      }
      return parent(spec).apply(cluster, local, change);
    }
  }

  @Command(
      name = "remove",
      aliases = "rm",
      description = "Remove settings.",
      footer = {
        "",
        "Example:",
        "  sudo "
            + ProgramName.IN_HELP
            + " registry remove --registry-credentials registry.example.com"
      })
  static final class Remove extends HostCommand {
    @Option(names = RegistryFlags.MIRROR, paramLabel = "URL", description = "Remove this mirror.")
    private List<String> mirrors = List.of();

    @Option(
        names = RegistryFlags.INSECURE,
        paramLabel = "HOST",
        description = "Require verified HTTPS for this registry again.")
    private List<String> insecure = List.of();

    @Option(
        names = RegistryFlags.CA,
        paramLabel = "HOST",
        description = "Remove the CA for this registry.")
    private List<String> cas = List.of();

    @Option(
        names = RegistryFlags.CREDENTIALS,
        paramLabel = "HOST",
        description = "Remove the credentials for this registry.")
    private List<String> credentials = List.of();

    @Option(names = "--proxy", description = "Pull without a proxy.")
    private boolean proxy;

    @Option(names = "--local", description = LOCAL_HELP)
    private boolean local;

    @Override
    public Integer call() throws IOException, InterruptedException {
      ClusterSpec cluster = parent(spec).cluster();
      RegistrySettingsStore files = new RegistrySettingsStore(cluster.layout());
      RegistrySettings current = local ? files.hostSettings() : files.clusterSettings();
      RegistrySettings change =
          withoutMirrors(current)
              .followedBy(without(current, Kind.INSECURE, insecure))
              .followedBy(without(current, Kind.CA, cas))
              .followedBy(without(current, Kind.CREDENTIALS, credentials));
      if (proxy) {
        require(!current.all(Kind.PROXY).isEmpty(), "proxy");
        change = change.withoutProxy();
      }
      if (change.isEmpty()) {
        throw usageError("specify at least one setting");
      }
      return parent(spec).apply(cluster, local, change);
    }

    private RegistrySettings withoutMirrors(RegistrySettings current) throws IOException {
      List<String> remaining = new ArrayList<>(current.mirrors());
      for (String given : mirrors) {
        String mirror = RegistryAddresses.mirror(given);
        require(remaining.remove(mirror), "mirror " + mirror);
      }
      return mirrors.isEmpty()
          ? RegistrySettings.NONE
          : RegistrySettings.NONE.withMirrors(remaining);
    }

    private RegistrySettings without(RegistrySettings current, Kind kind, List<String> hosts)
        throws IOException {
      RegistrySettings change = RegistrySettings.NONE;
      for (String given : hosts) {
        String host = RegistryAddresses.host(given);
        require(
            current.all(kind).containsKey(host),
            RegistryFlags.label(kind) + " setting for " + host);
        change = change.with(kind, host, "");
      }
      return change;
    }

    private void require(boolean exists, String what) throws IOException {
      if (!exists) {
        throw new IOException(
            "%s has no %s: '%s registry show' lists the settings (use --local for this host's)"
                .formatted(local ? "this host" : "the cluster", what, ProgramName.NAME));
      }
    }
  }
}
