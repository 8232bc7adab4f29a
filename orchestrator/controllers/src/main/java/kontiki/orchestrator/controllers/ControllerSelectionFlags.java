package kontiki.orchestrator.controllers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The flags that select which controllers run. */
public final class ControllerSelectionFlags {
  private static final String FLAG = "--controllers";

  /**
   * A line has a controller's {@link Controller#name}, then its other names in Kubernetes. Each
   * name may also have the suffix -controller.
   */
  private static final Map<String, String> NAMES =
      names(
          """
          attachdetach persistentvolume-attach-detach
          bootstrap-signer bootstrapsigner
          certificatesigningrequest-approving csrapproving
          certificatesigningrequest-cleaner csrcleaner
          certificatesigningrequest-signing csrsigning
          clusterrole-aggregation
          cronjob
          daemonset
          deployment
          device-taint-eviction
          disruption
          dns-service
          endpoint endpoints
          endpointslice
          endpointslice-mirroring endpointslicemirroring
          ephemeral-volume
          garbage-collector garbagecollector
          horizontal-pod-autoscaler horizontalpodautoscaling
          job
          kube-apiserver-serving-clustertrustbundle-publisher
          legacy-serviceaccount-token-cleaner legacy-service-account-token-cleaner
          load-balancer
          namespace
          node-disk-mover
          node-disk-provisioner
          node-ipam nodeipam
          node-lifecycle nodelifecycle
          persistentvolume-binder
          persistentvolume-expander
          pod-garbage-collector podgc
          podcertificaterequest-cleaner
          pv-protection persistentvolume-protection
          pvc-protection persistentvolumeclaim-protection
          replicaset
          replicationcontroller
          resourceclaim resource-claim
          resourcequota
          root-ca-certificate-publisher root-ca-cert-publisher
          service-cidr
          serviceaccount
          serviceaccount-token
          settings
          statefulset
          storage-version-migrator
          taint-eviction
          token-cleaner tokencleaner
          ttl
          ttl-after-finished
          vac-protection volumeattributesclass-protection
          workload-signer
          """);

  /** Controllers of Kubernetes that are not implemented, and so can only be disabled. */
  private static final Set<String> UNSUPPORTED =
      Set.of(
          "cloud-node-lifecycle",
          "node-route",
          "route",
          "selinux-warning",
          "service",
          "service-lb",
          "storage-version-gc",
          "storageversion-garbage-collector",
          "validatingadmissionpolicy-status");

  @Option(
      names = FLAG,
      split = ",",
      paramLabel = "NAME",
      description =
          "Controllers to run, by their names in Kubernetes: * for all, NAME to enable one and"
              + " -NAME to disable one (default: *).")
  private List<String> entries = List.of("*");

  @Option(
      names = "--allocate-node-cidrs",
      arity = "0..1",
      paramLabel = "BOOL",
      defaultValue = "true",
      fallbackValue = "true",
      description = "Assign each node a pod CIDR from --cluster-cidr (default: true).")
  private boolean allocateNodeCidrs = true;

  /**
   * Returns the names of the controllers that must not run. The first entry for a controller
   * decides, and {@code *} decides for those without one.
   *
   * @throws IllegalArgumentException if a name is unknown, or enables an unsupported controller
   */
  public Set<String> disabled() {
    Map<String, Boolean> chosen = new HashMap<>();
    if (!allocateNodeCidrs) {
      chosen.put("node-ipam", false);
    }
    for (String entry : entries) {
      boolean enabled = !entry.startsWith("-");
      String given = entry.replaceFirst("^-", "").replaceFirst("-controller$", "");
      String name = NAMES.get(given);
      if (name != null) {
        chosen.putIfAbsent(name, enabled);
      } else if (UNSUPPORTED.contains(given)) {
        if (enabled) {
          throw new IllegalArgumentException(FLAG + ": " + entry + " is not implemented");
        }
      } else if (!entry.equals("*") && !entry.isEmpty()) {
        throw new IllegalArgumentException(
            FLAG + ": \"" + entry + "\" is not in the list of known controllers");
      }
    }
    return NAMES.values().stream()
        .filter(name -> !chosen.getOrDefault(name, entries.contains("*")))
        .collect(Collectors.toSet());
  }

  private static Map<String, String> names(String table) {
    Map<String, String> names = new HashMap<>();
    for (String line : table.lines().toList()) {
      List<String> words = List.of(line.split(" "));
      words.forEach(word -> names.put(word, words.getFirst()));
    }
    return Map.copyOf(names);
  }
}
