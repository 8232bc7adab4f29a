package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.setup.cli.kubeadm.ComponentFlagValidator;
import kontiki.node.setup.cli.kubeadm.ConfigurableComponent;
import kontiki.node.setup.spec.ComponentArguments;

/**
 * Carries the flags of kubeadm's control plane over to Kontiki's components. A flag that Kontiki
 * refuses is an error, because dropping it could weaken access control.
 *
 * @param skipped the names of the flags that the operator chose to drop
 */
record FlagTranslator(List<String> skipped, boolean kubeletInsecureTls, MigrationReport report) {
  /** Flags that are not reserved, but whose kubeadm values do not fit Kontiki's identities. */
  private static final Set<String> REPLACED =
      Set.of(
          "requestheader-allowed-names", "use-service-account-credentials", "allocate-node-cidrs");

  private static final String BIND_ADDRESS = "bind-address";

  ComponentArguments translate(KubeadmControlPlane source, Instant now) throws IOException {
    List<String> apiServer = translate(source.apiServer(), ConfigurableComponent.APISERVER);
    keepListenAddresses(source.apiServer(), apiServer);
    apiServer.add("kubeadm-nodes-before=" + now.truncatedTo(ChronoUnit.SECONDS));
    Optional<Path> kubeletCa =
        source.apiServer().value("kubelet-certificate-authority").map(source.apiServer()::hostPath);
    if (kubeletInsecureTls) {
      apiServer.add("kubeadm-kubelet-insecure-tls=true");
    } else if (kubeletCa.isEmpty()
        || Files.mismatch(kubeletCa.get(), source.apiServer().requiredFile("client-ca-file"))
            >= 0) {
      report.warn(
          "kubelets",
          "logs and exec will work only on nodes whose serving certificate is from the cluster CA;"
              + " for self-signed ones, use --kubelet-insecure-tls");
    }
    if (!source
        .apiServer()
        .value("requestheader-allowed-names")
        .orElse("front-proxy-client")
        .equals("front-proxy-client")) {
      report.warn(
          "--requestheader-allowed-names",
          "the front proxy CA is not migrated, so authenticating proxies need new certificates");
    }
    List<String> controllers =
        translate(source.controllerManager(), ConfigurableComponent.CONTROLLERS);
    // Kontiki's StorageClass would become the default, and upstream kubelets cannot mount its PVs.
    controllers.add("node-disk-class=");
    return ComponentArguments.NONE
        .with("etcd", source.etcd().map(this::translateEtcd).orElse(List.of()))
        .with("apiserver", apiServer)
        .with("controllers", controllers)
        .with("scheduler", translate(source.scheduler(), ConfigurableComponent.SCHEDULER));
  }

  /** The other restrictions of etcd are about its CAs, which are replaced. */
  private List<String> translateEtcd(StaticPodManifest manifest) {
    List<String> flags =
        Stream.of("tls-min-version", "cipher-suites")
            .filter(name -> !skipped.contains(name))
            .flatMap(name -> manifest.value(name).map(value -> name + "=" + value).stream())
            .toList();
    check(manifest, ConfigurableComponent.ETCD, flags);
    return flags;
  }

  /** kube-apiserver listens on all addresses by default, which a virtual IP relies on. */
  private void keepListenAddresses(StaticPodManifest manifest, List<String> flags)
      throws IOException {
    Optional<String> address = manifest.value(BIND_ADDRESS);
    if (address.isEmpty()) {
      flags.add(BIND_ADDRESS + "=0.0.0.0");
    } else if (!Set.of("0.0.0.0", "::").contains(address.get())
        && !address.get().equals(manifest.required("advertise-address"))) {
      report.warn(
          "--" + BIND_ADDRESS,
          "the API server will not listen on "
              + address.get()
              + " unless you run 'init --apiserver-arg bind-address=0.0.0.0'");
    }
  }

  private List<String> translate(StaticPodManifest manifest, ConfigurableComponent component) {
    List<String> flags = new ArrayList<>();
    for (String name : manifest.flags().keySet()) {
      if (skipped.contains(name)) {
        report.warn("--" + name, "dropped because of --skip-flag");
        continue;
      }
      for (String value : manifest.values(name)) {
        boolean isMounted =
            value.startsWith("/") && !manifest.hostPath(value).equals(Path.of(value));
        String flag = name + "=" + (isMounted ? manifest.hostPath(value) : value);
        if (REPLACED.contains(name) || !component.isSettable(flag)) {
          continue;
        }
        if (component.accepts(name, value)) {
          flags.add(flag);
        } else {
          check(manifest, component, List.of(flag));
        }
      }
    }
    check(manifest, component, flags);
    return flags;
  }

  private void check(
      StaticPodManifest manifest, ConfigurableComponent component, List<String> flags) {
    String subject = String.valueOf(manifest.file().getFileName());
    try {
      ComponentFlagValidator.check(component, flags)
          .forEach(warning -> report.warn(subject, warning));
    } catch (IllegalArgumentException refused) {
      report.error(
          subject, refused.getMessage() + "; to migrate without a flag, use --skip-flag NAME");
    }
  }
}
