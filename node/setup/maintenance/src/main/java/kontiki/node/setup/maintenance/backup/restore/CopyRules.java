package kontiki.node.setup.maintenance.backup.restore;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Decides what the copy of a namespace may have without the operator's permission. The rules list
 * the kinds, volume types, labels and annotations that are known to act only inside a namespace, so
 * an unknown one is held back. Pure.
 */
final class CopyRules {
  static final String POLICIES = "networkpolicies.networking.k8s.io";

  /** The name of the NetworkPolicy that keeps a copy's pods from reaching anything outside it. */
  static final String POLICY = "kontiki-copy";

  /** No PV has this name, so a PVC that asks for it stays Pending. */
  static final String NO_VOLUME = "not-copied";

  private static final Set<String> LOCAL_RESOURCES =
      Set.of(
          "configmaps",
          "leases.coordination.k8s.io",
          "limitranges",
          POLICIES,
          NamespaceContent.PVCS,
          "poddisruptionbudgets.policy",
          "podtemplates",
          "resourceclaims.resource.k8s.io",
          "resourceclaimtemplates.resource.k8s.io",
          "resourcequotas",
          "rolebindings.rbac.authorization.k8s.io",
          "roles.rbac.authorization.k8s.io",
          "secrets",
          "serviceaccounts",
          "services");

  private static final Set<String> LOCAL_VOLUME_FIELDS =
      Set.of(
          "name",
          "configMap",
          "downwardAPI",
          "emptyDir",
          "ephemeral",
          "image",
          "persistentVolumeClaim",
          "projected",
          "secret");

  /** Container runtimes grant these anyway, so adding one gives no further access to the host. */
  private static final Pattern LOCAL_CAPABILITY =
      Pattern.compile(
          "(CAP_)?(AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|NET_RAW"
              + "|SETFCAP|SETGID|SETPCAP|SETUID|SYS_CHROOT)");

  private static final Pattern LOCAL_ANNOTATION =
      Pattern.compile(
          "[^/]+|((kubectl\\.|service\\.)?kubernetes\\.io|(meta\\.)?helm\\.sh"
              + "|(backup|compose)\\.kontiki\\.io|checksum)/.+|scheduler\\.alpha\\.kubernetes\\.io/.+"
              + "|kontiki\\.io/(accepted-problems|namespace-limits)");

  private static final Pattern LOCAL_NAMESPACE_LABEL =
      Pattern.compile("(pod-security\\.kubernetes\\.io|compose\\.kontiki\\.io)/.+");

  /** These publish a pod's address, fix it, or add an interface that no NetworkPolicy covers. */
  private static final Pattern POD_NETWORK_ANNOTATION =
      Pattern.compile("(external-dns|(.+\\.)?cni)\\.[^/]+/.+");

  private static final List<String> LOAD_BALANCER_FIELDS =
      List.of(
          "allocateLoadBalancerNodePorts",
          "externalTrafficPolicy",
          "loadBalancerClass",
          "loadBalancerSourceRanges");

  private CopyRules() {}

  /** Returns an object without what only the original can have. No permission brings it back. */
  static JsonObject detach(String resource, JsonObject original) {
    JsonObject object =
        resource.equals("services")
            ? ObjectRewriter.withoutNodePorts(ObjectRewriter.withoutClusterIps(original))
            : original.deepCopy();
    // When the copy is deleted, a finalizer's controller would clean up what the original uses.
    object.objectOrEmpty("metadata").remove("finalizers");
    JsonObject spec = object.objectOrEmpty("spec");
    if (resource.equals("services")) {
      List.of("loadBalancerIP", "externalIPs").forEach(spec::remove);
      if (!isPublished(spec)) {
        spec.remove("externalTrafficPolicy");
      }
    } else if (resource.equals(NamespaceContent.PVCS) && choosesVolume(spec)) {
      spec.put("volumeName", NO_VOLUME);
    } else if (resource.equals(NamespaceContent.NAMESPACES)) {
      object.remove("spec");
    } else if (RestoreOrder.isBuiltIn(object)) {
      JsonObject pod = podOf(resource, object).objectOrEmpty("spec");
      // In the host's network, every port is a host port, and the API server would add it again.
      if (!pod.bool("hostNetwork")) {
        containers(pod)
            .flatMap(container -> container.objects("ports").stream())
            .forEach(port -> List.of("hostPort", "hostIP").forEach(port::remove));
      }
      // The copy's pods must not preempt those of the original.
      List.of("priorityClassName", "priority", "preemptionPolicy").forEach(pod::remove);
    }
    return object;
  }

  private static boolean isPublished(JsonObject serviceSpec) {
    return List.of("NodePort", "LoadBalancer").contains(serviceSpec.string("type", ""));
  }

  private static boolean choosesVolume(JsonObject claim) {
    return !claim.string("volumeName", "").isEmpty()
        || claim.has("selector")
        || "".equals(claim.string("storageClassName"));
  }

  /** Returns why an object must not be created until the operator allows it. */
  static Optional<String> reasonToHold(String resource, JsonObject object) {
    if (RestoreOrder.isBuiltInWorkload(resource)) {
      return hostAccess(resource, object);
    } else if (resource.equals("services")
        && object.stringOrEmpty("spec", "type").equals("ExternalName")) {
      return Optional.of("points outside the copy");
    } else if (LOCAL_RESOURCES.contains(resource)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (resource) {
          case "ingresses.networking.k8s.io" -> "has the original's host names";
          case "endpoints", "endpointslices.discovery.k8s.io" -> "has the original's addresses";
          default -> "its controller may act outside the copy";
        });
  }

  private static Optional<String> hostAccess(String resource, JsonObject workload) {
    JsonObject pod = podOf(resource, workload);
    JsonObject spec = pod.objectOrEmpty("spec");
    Stream<JsonObject> claims =
        Stream.concat(
            workload.objectOrEmpty("spec").objects("volumeClaimTemplates").stream(),
            spec.objects("volumes").stream()
                .map(volume -> volume.objectOrEmpty("ephemeral", "volumeClaimTemplate")));
    return Stream.of(
            Stream.of("hostNetwork", "hostPID", "hostIPC").filter(spec::bool),
            spec.objects("volumes").stream()
                .flatMap(volume -> volume.keys().stream())
                .filter(type -> !LOCAL_VOLUME_FIELDS.contains(type))
                .map(type -> "a volume of the type " + type),
            claims
                .filter(claim -> choosesVolume(claim.objectOrEmpty("spec")))
                .map(_ -> "a static PV"),
            containers(spec).flatMap(CopyRules::privileges),
            pod.objectOrEmpty("metadata", "annotations").keys().stream()
                .filter(POD_NETWORK_ANNOTATION.asMatchPredicate()),
            // Another controller can run such a Job in another cluster.
            Stream.of(
                    workload.stringOrEmpty("spec", "managedBy"),
                    workload.stringOrEmpty("spec", "jobTemplate", "spec", "managedBy"))
                .filter(name -> !name.isEmpty() && !name.equals("kubernetes.io/job-controller")))
        .flatMap(reasons -> reasons)
        .findFirst()
        .map(what -> "uses " + what);
  }

  private static Stream<String> privileges(JsonObject container) {
    JsonObject security = container.objectOrEmpty("securityContext");
    return security.bool("privileged")
        ? Stream.of("a privileged container")
        : security.objectOrEmpty("capabilities").strings("add").stream()
            .filter(LOCAL_CAPABILITY.asMatchPredicate().negate())
            .map(capability -> "the capability " + capability);
  }

  /** Returns the pod or the pod template of an object, or an empty object. */
  private static JsonObject podOf(String resource, JsonObject object) {
    return switch (resource) {
      case "pods" -> object;
      case "podtemplates" -> object.objectOrEmpty("template");
      case "cronjobs.batch" -> object.objectOrEmpty("spec", "jobTemplate", "spec", "template");
      case "controllerrevisions.apps" -> object.objectOrEmpty("data", "spec", "template");
      default -> object.objectOrEmpty("spec", "template");
    };
  }

  private static Stream<JsonObject> containers(JsonObject podSpec) {
    return Stream.of("initContainers", "containers")
        .flatMap(field -> podSpec.objects(field).stream());
  }

  /** Returns an object that the copy needs, without the fields that act outside a namespace. */
  static JsonObject reduce(String resource, JsonObject full) {
    JsonObject object = full.deepCopy();
    JsonObject metadata = object.objectOrEmpty("metadata");
    JsonObject spec = object.objectOrEmpty("spec");
    switch (resource) {
      case "services" -> {
        if (isPublished(spec)) {
          LOAD_BALANCER_FIELDS.forEach(spec.put("type", "ClusterIP")::remove);
        }
      }
      // Policies add up, so a rule of its own would open the copy.
      case POLICIES -> spec.remove("egress");
      // The policies and Gateways of other namespaces grant access by these labels.
      case NamespaceContent.NAMESPACES ->
          retain(
              metadata.objectOrEmpty("labels"),
              LOCAL_NAMESPACE_LABEL.asMatchPredicate().or("kubernetes.io/metadata.name"::equals));
      default -> {}
    }
    if (List.of("services", "secrets", "configmaps", "serviceaccounts", NamespaceContent.NAMESPACES)
        .contains(resource)) {
      // Add-ons publish DNS names, grant cloud roles and replicate Secrets by annotations.
      retain(metadata.objectOrEmpty("annotations"), LOCAL_ANNOTATION.asMatchPredicate());
    }
    return object;
  }

  private static void retain(JsonObject map, Predicate<String> isKept) {
    map.keys().stream().filter(isKept.negate()).forEach(map::remove);
  }

  /** Returns the policy that lets a copy's pods reach only each other and the cluster's DNS. */
  static JsonObject policy(String namespace) {
    JsonObject dns =
        JsonObject.of(
            "namespaceSelector", matching("kubernetes.io/metadata.name", "kube-system"),
            "podSelector", matching("k8s-app", "kube-dns"));
    JsonArray dnsPorts =
        JsonArray.of(
            JsonObject.of("protocol", "UDP", "port", 53L),
            JsonObject.of("protocol", "TCP", "port", 53L));
    JsonArray egress =
        JsonArray.of(
            JsonObject.of("to", JsonArray.of(JsonObject.of("podSelector", new JsonObject()))),
            JsonObject.of("to", JsonArray.of(dns), "ports", dnsPorts));
    return JsonObject.of("apiVersion", "networking.k8s.io/v1", "kind", "NetworkPolicy")
        .put("metadata", JsonObject.of("name", POLICY, "namespace", namespace))
        .put(
            "spec",
            JsonObject.of(
                "podSelector",
                new JsonObject(),
                "policyTypes",
                JsonArray.of("Egress"),
                "egress",
                egress));
  }

  private static JsonObject matching(String label, String value) {
    return JsonObject.of("matchLabels", JsonObject.of(label, value));
  }
}
