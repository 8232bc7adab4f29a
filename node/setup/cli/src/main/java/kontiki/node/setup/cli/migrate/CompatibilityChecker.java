package kontiki.node.setup.cli.migrate;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import kontiki.node.kubelet.settings.ConfigFields;
import kontiki.node.kubelet.settings.ConfigFileFields;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.DefinitionRules;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Warnings;
import kontiki.orchestrator.api.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/** Reports what an object uses that Kontiki lacks. See docs/compatibility.md. */
record CompatibilityChecker(List<String> skipped, MigrationReport report) {
  private static final List<String> KUBELET_RESTRICTIONS =
      List.of(
          "address",
          "authentication.webhook.enabled",
          "defaultPodSysctls",
          "enableDebuggingHandlers",
          "enableServer",
          "enableSystemLogHandler",
          "imagePullCredentialsVerificationPolicy",
          "podPidsLimit",
          "seccompDefault",
          "tlsCipherSuites",
          "tlsCurvePreferences",
          "tlsMinVersion");

  private static final Set<String> VOLUME_SOURCES = Set.of("csi", "hostPath", "local", "nfs");

  /** The plugins that change responses, and forwarding to other servers than the node's. */
  private static final Pattern CUSTOM_DNS =
      Pattern.compile(
          "(?m)^[ \\t]*(?:(?:rewrite|hosts|template|file|autopath|import)\\b|forward +\\S+"
              + " +(?!/etc/resolv.conf)\\S+)");

  /** The agents of the CNI plugins with which only pods can serve cluster DNS. */
  private static final Set<String> NEED_DNS_PODS = Set.of("cilium", "calico-node");

  void check(RegistryKey key, JsonObject object) {
    ResourceType type = key.builtin();
    if (type == null) {
      return;
    }
    String subject = type.kind() + " " + key.name();
    JsonObject spec = object.objectOrEmpty("spec");
    switch (type.kind()) {
      case "Pod" -> {
        checkPod(subject, spec);
        checkStaticPod(subject, object.objectOrEmpty("metadata"));
      }
      case "ConfigMap" -> {
        if (key.name().equals("kube-system/coredns")) {
          checkCorefile(subject, object.objectOrEmpty("data").string("Corefile", ""));
        } else if (key.name().equals("kube-system/kubelet-config")) {
          checkKubeletConfig(subject, object.stringOrEmpty("data", "kubelet"));
        }
      }
      case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job" ->
          checkPod(subject, spec.objectAt("template", "spec"));
      case "CronJob" -> checkPod(subject, spec.objectAt("jobTemplate", "spec", "template", "spec"));
      case "CustomResourceDefinition" -> checkCrd(subject, object);
      case "PersistentVolume" -> {
        if (VOLUME_SOURCES.stream().noneMatch(spec::has)) {
          report.warn(subject, "Kontiki supports only CSI, NFS, local and hostPath volumes");
        }
      }
      case "Node" -> {
        if ("windows".equals(object.stringAt("status", "nodeInfo", "operatingSystem"))) {
          report.warn(
              subject, "Kontiki's kubelet runs only on Linux, so keep the upstream kubelet");
        }
      }
      default -> {}
    }
    if (type.kind().equals("DaemonSet")
        && NEED_DNS_PODS.contains(object.stringOrEmpty("metadata", "name"))) {
      report.warn(
          subject,
          "with this CNI plugin, pods cannot rely on Kontiki's DNS: keep CoreDNS, and give"
              + " --pod-network none to init");
    }
    if (subject.equals("DaemonSet kube-system/kube-proxy")) {
      report.warn(
          subject,
          "Kontiki nodes have their own proxy: restrict this to the kubeadm nodes before you add"
              + " one");
    }
  }

  private void checkStaticPod(String subject, JsonObject metadata) {
    if (metadata.objectOrEmpty("annotations").has("kubernetes.io/config.mirror")
        && !"control-plane".equals(metadata.stringAt("labels", "tier"))) {
      report.warn(
          subject,
          "a static pod stops when its node is replaced, and a virtual IP that it holds is lost:"
              + " keep its manifest for node-settings/NODE/manifests");
    }
  }

  /** The ConfigMap is replaced, so the nodes that replace kubeadm's would lose these settings. */
  private void checkKubeletConfig(String subject, String text) {
    ConfigFileFields fields;
    try {
      fields =
          ConfigFileFields.of(
              Yaml.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {}));
    } catch (TreeSyntaxException invalid) {
      report.warn(
          subject, "it is invalid, so its settings were not checked: " + invalid.getMessage());
      return;
    }
    for (String name : KUBELET_RESTRICTIONS) {
      boolean isSet =
          fields.refused().containsKey(name)
              || fields.implemented().has(name)
                  && !new ConfigFields(fields.implemented())
                      .texts(name)
                      .equals(KubeletSettings.DEFAULT.fields().texts(name));
      if (isSet && !skipped.contains(name)) {
        report.error(
            subject,
            "Kontiki's kubelets do not inherit %1$s: plan to set it in kubelet.conf.d before each joins, and use --skip-flag %1$s"
                .formatted(name));
      }
    }
  }

  private void checkCorefile(String subject, String corefile) {
    List<String> custom =
        CUSTOM_DNS
            .matcher(corefile)
            .results()
            .map(match -> match.group().strip())
            .distinct()
            .toList();
    if (!custom.isEmpty()) {
      report.warn(
          subject,
          "Kontiki's DNS does not read the Corefile: keep CoreDNS, or move "
              + custom
              + " to the ConfigMap kube-dns");
    }
  }

  private void checkPod(String subject, @Nullable JsonObject spec) {
    if (spec == null) {
      return;
    }
    Warnings.unsupportedPodFields(spec)
        .forEach(warning -> report.warn(subject, "on a Kontiki node, " + warning));
  }

  /**
   * A CRD that Kontiki would reject is an error, because its objects might not be served intact.
   */
  private void checkCrd(String subject, JsonObject crd) {
    List<FieldError> errors = DefinitionRules.check(crd);
    if (!errors.isEmpty()) {
      report.error(subject, "change it so that Kontiki accepts it: " + FieldError.all(errors));
    }
  }
}
