package kontiki.orchestrator.objects.settings;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.Names;

/**
 * An annotation or label that a user sets and a component reads. The gateway checks those of
 * ingress controllers itself.
 *
 * @param kinds where it has an effect; empty for all
 * @param expected what a valid value is, such as "true or false"
 */
record MetadataSetting(
    String key, boolean isLabel, Set<String> kinds, String expected, Predicate<String> isValid) {
  private static final int MAX_NAMESPACES = 100;
  private static final long MAX_BACKUP_NANOS = 600_000_000_000L;

  static final Map<String, MetadataSetting> BY_KEY =
      all().stream().collect(Collectors.toUnmodifiableMap(MetadataSetting::key, one -> one));

  /** The annotations and labels that Kontiki writes to record state. Users do not set them. */
  static final Set<String> STATE_KEYS =
      Set.of(
          """
          kontiki.io/authorities kontiki.io/certificates kontiki.io/context kontiki.io/issued-published
          kontiki.io/device-plugin-resources kontiki.io/doctor kontiki.io/metrics-targets
          kontiki.io/published-entries kontiki.io/selinux kontiki.io/upgrade kontiki.io/wireguard
          kontiki.io/start-on-attach
          backup.kontiki.io/last-good-copy backup.kontiki.io/problem backup.kontiki.io/restoring
          backup.kontiki.io/allowed backup.kontiki.io/copy-of backup.kontiki.io/held-objects
          backup.kontiki.io/restored-object backup.kontiki.io/to-replace kontiki.io/network-policies
          federation.kontiki.io/cluster federation.kontiki.io/imported federation.kontiki.io/join-csr
          federation.kontiki.io/manifest-set federation.kontiki.io/manifests-hash
          federation.kontiki.io/overwrite-sequence federation.kontiki.io/revision
          federation.kontiki.io/service-report federation.kontiki.io/services
          federation.kontiki.io/finished-jobs
          federation.kontiki.io/spec-hash federation.kontiki.io/update-ids federation.kontiki.io/user
          node-disk.kontiki.io/free-bytes node-disk.kontiki.io/has-data node-disk.kontiki.io/owner
          node-disk.kontiki.io/move node-disk.kontiki.io/move-error node-disk.kontiki.io/moved-from
          node-disk.kontiki.io/to-be-copied-from node-disk.kontiki.io/to-be-restored-from
          """
              .split("\\s+"));

  private static List<MetadataSetting> all() {
    List<MetadataSetting> all =
        new ArrayList<>(
            List.of(
                namespaces(
                    "kontiki.io/allowed-namespaces", "Ingress IngressClass Gateway Service", true),
                namespaces("kontiki.io/external-ip-namespaces", "Node", false),
                namespaces("kontiki.io/share-address-with-namespaces", "Service", false),
                oneOf("kontiki.io/pod-source-check", "Node", "on", "off"),
                oneOf("kontiki.io/namespace-limits", "Namespace", "enforce", "warn", "off"),
                annotation(
                    "kontiki.io/accepted-problems",
                    "",
                    "names of checks separated by commas, such as KubePodNotReady",
                    text ->
                        Stream.of(text.split(",", -1))
                            .allMatch(one -> one.strip().matches("[A-Z][A-Za-z]+"))),
                flag("kontiki.io/serve", "IngressClass"),
                flag("node-disk.kontiki.io/overcommit", "PersistentVolumeClaim StorageClass"),
                annotation(
                    "kontiki.io/ignore-restrictions",
                    "Ingress IngressClass Service Gateway HTTPRoute GRPCRoute",
                    "names of annotations or settings, separated by commas",
                    text ->
                        Stream.of(text.split(",", -1))
                            .allMatch(one -> one.strip().matches("[\\w./-]+"))),
                duration("backup.kontiki.io/max-pause"),
                flag("federation.kontiki.io/keep", ""),
                annotation(
                    "federation.kontiki.io/work",
                    "",
                    "the name of a ManifestSet",
                    MetadataSetting::isName),
                flag("ingressclass.kubernetes.io/is-default-class", "IngressClass"),
                flag("storageclass.kubernetes.io/is-default-class", "StorageClass"),
                flag("storageclass.beta.kubernetes.io/is-default-class", "StorageClass"),
                flag(
                    "rbac.authorization.kubernetes.io/autoupdate",
                    "Role ClusterRole RoleBinding ClusterRoleBinding"),
                flag("apf.kubernetes.io/autoupdate-spec", "FlowSchema PriorityLevelConfiguration"),
                annotation(
                    "kubernetes.io/enforce-mountable-secrets",
                    "ServiceAccount",
                    "true or false",
                    text -> text.matches("[1tT0fF]|true|True|TRUE|false|False|FALSE")),
                topologyMode("service.kubernetes.io/topology-mode"),
                topologyMode("service.kubernetes.io/topology-aware-hints"),
                anyValue("service.beta.kubernetes.io/load-balancer-source-ranges", "Service"),
                anyValue("metallb.io/allow-shared-ip", "Service"),
                anyValue("metallb.universe.tf/allow-shared-ip", "Service"),
                anyValue("kubernetes.io/ingress.class", "Ingress"),
                anyValue("controller.kubernetes.io/pod-deletion-cost", "Pod"),
                anyValue(
                    "volume.beta.kubernetes.io/storage-class",
                    "PersistentVolumeClaim PersistentVolume"),
                flag(
                        "velero.io/exclude-from-backup",
                        "PersistentVolumeClaim Pod Deployment StatefulSet DaemonSet Job CronJob"
                            + " ReplicaSet ReplicationController")
                    .asLabel(),
                flag("resource.kubernetes.io/admin-access", "Namespace").asLabel(),
                anyValue("pod-security.kubernetes.io/enforce", "Namespace").asLabel(),
                anyValue("pod-security.kubernetes.io/audit", "Namespace").asLabel(),
                anyValue("pod-security.kubernetes.io/warn", "Namespace").asLabel(),
                anyValue("service.kubernetes.io/service-proxy-name", "Service").asLabel(),
                anyValue("node.kubernetes.io/exclude-disruption", "Node").asLabel(),
                anyValue("node.kubernetes.io/exclude-from-external-load-balancers", "Node")
                    .asLabel()));
    for (String phase : List.of("", "pre.", "post.")) {
      String prefix = phase + "hook.backup.velero.io/";
      all.add(
          annotation(
              prefix + "command",
              "Pod",
              "a program, or a JSON list of strings",
              MetadataSetting::isCommand));
      all.add(
          annotation(
              prefix + "container", "Pod", "the name of a container", MetadataSetting::isName));
      all.add(oneOf(prefix + "on-error", "Pod", "Fail", "Continue"));
      all.add(duration(prefix + "timeout"));
    }
    return all;
  }

  boolean isReadOn(String kind) {
    return kinds.isEmpty() || kinds.contains(kind);
  }

  private MetadataSetting asLabel() {
    return new MetadataSetting(key, true, kinds, expected, isValid);
  }

  private static MetadataSetting annotation(
      String key, String kinds, String expected, Predicate<String> isValid) {
    return new MetadataSetting(
        key, false, kinds.isEmpty() ? Set.of() : Set.of(kinds.split(" ")), expected, isValid);
  }

  /** The API server validates the value, or all values are valid. The key can still be wrong. */
  private static MetadataSetting anyValue(String key, String kinds) {
    return annotation(key, kinds, "", _ -> true);
  }

  private static MetadataSetting oneOf(String key, String kinds, String... values) {
    return annotation(key, kinds, String.join(" or ", values), Set.of(values)::contains);
  }

  private static MetadataSetting flag(String key, String kinds) {
    return oneOf(key, kinds, "true", "false");
  }

  /** A value with a domain is for another implementation. */
  private static MetadataSetting topologyMode(String key) {
    return annotation(
        key,
        "Service",
        "Auto or Disabled",
        text -> text.matches("(?i)auto|disabled") || text.contains("/"));
  }

  private static MetadataSetting duration(String key) {
    return annotation(
        key,
        "Pod",
        "a duration from 0s to 10m",
        text -> {
          Long nanos = GoDurationParser.parseNanos(text);
          return nanos != null && nanos >= 0 && nanos <= MAX_BACKUP_NANOS;
        });
  }

  private static MetadataSetting namespaces(String key, String kinds, boolean allowsAll) {
    return annotation(
        key,
        kinds,
        allowsAll
            ? "*, or up to " + MAX_NAMESPACES + " namespaces separated by commas"
            : "namespaces separated by commas",
        text ->
            (!allowsAll || text.split(",").length <= MAX_NAMESPACES)
                && Stream.of(text.split(","))
                    .map(String::strip)
                    .allMatch(
                        one -> one.isEmpty() || isName(one) || (allowsAll && one.equals("*"))));
  }

  private static boolean isName(String text) {
    return Names.dnsLabel(text).isEmpty();
  }

  private static boolean isCommand(String text) {
    try {
      return text.startsWith("[")
          ? Json.parse(text.getBytes(StandardCharsets.UTF_8)) instanceof JsonArray words
              && !words.isEmpty()
              && words.stream().allMatch(String.class::isInstance)
          : text.matches("\\S+");
    } catch (TreeSyntaxException notJson) {
      return false;
    }
  }
}
