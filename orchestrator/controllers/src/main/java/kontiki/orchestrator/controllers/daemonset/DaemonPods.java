package kontiki.orchestrator.controllers.daemonset;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirementBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeSelectorTermBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.controllers.history.ControllerRevisions;
import kontiki.orchestrator.controllers.pod.PodTemplates;
import kontiki.orchestrator.objects.NodeSelectors;
import kontiki.orchestrator.objects.Tolerations;
import org.jspecify.annotations.Nullable;

/** Builds DaemonSet pods, pins them to nodes, and decides which nodes should run one. Pure. */
final class DaemonPods {
  private static final String NAME_FIELD = "metadata.name";
  private static final String TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

  private DaemonPods() {}

  /** Builds a pod whose node affinity allows only this node. The scheduler binds it. */
  static Pod build(DaemonSet set, String node, String hash) {
    Pod pod = PodTemplates.pod(set.getSpec().getTemplate(), set);
    // kube-controller-manager does not replace a pod that has the current template generation.
    String generation = annotations(set.getMetadata()).get(TEMPLATE_GENERATION);
    return new PodBuilder(pod)
        .editMetadata()
        .addToLabels(generation == null ? Map.of() : Map.of("pod-template-generation", generation))
        .addToLabels(ControllerRevisions.HASH, hash)
        .endMetadata()
        .editSpec()
        .withAffinity(pinToNode(pod.getSpec().getAffinity(), node))
        .withTolerations(tolerations(pod.getSpec()))
        .endSpec()
        .build();
  }

  private static Affinity pinToNode(@Nullable Affinity affinity, String node) {
    NodeSelectorRequirement rule =
        new NodeSelectorRequirementBuilder()
            .withKey(NAME_FIELD)
            .withOperator("In")
            .withValues(node)
            .build();
    AffinityBuilder builder =
        affinity == null ? new AffinityBuilder() : new AffinityBuilder(affinity);
    return builder
        .editOrNewNodeAffinity()
        .withNewRequiredDuringSchedulingIgnoredDuringExecution()
        .withNodeSelectorTerms(new NodeSelectorTermBuilder().withMatchFields(rule).build())
        .endRequiredDuringSchedulingIgnoredDuringExecution()
        .endNodeAffinity()
        .build();
  }

  private static List<NodeSelectorTerm> requiredTerms(@Nullable Affinity affinity) {
    var nodes = affinity == null ? null : affinity.getNodeAffinity();
    var required = nodes == null ? null : nodes.getRequiredDuringSchedulingIgnoredDuringExecution();
    return required == null ? List.of() : required.getNodeSelectorTerms();
  }

  /** Returns the node that a pod is bound or pinned to; empty if it cannot be determined. */
  static String nodeOf(Pod pod) {
    String bound = pod.getSpec().getNodeName();
    if (bound != null && !bound.isEmpty()) {
      return bound;
    }
    for (NodeSelectorTerm term : requiredTerms(pod.getSpec().getAffinity())) {
      for (NodeSelectorRequirement rule : term.getMatchFields()) {
        if (NAME_FIELD.equals(rule.getKey()) && rule.getValues().size() == 1) {
          return rule.getValues().get(0);
        }
      }
    }
    return "";
  }

  /** Returns the template's tolerations, and those for unhealthy and cordoned nodes. */
  private static List<Toleration> tolerations(PodSpec spec) {
    List<Toleration> out = new ArrayList<>(spec.getTolerations());
    tolerate(out, "node.kubernetes.io/not-ready", "NoExecute");
    tolerate(out, "node.kubernetes.io/unreachable", "NoExecute");
    tolerate(out, "node.kubernetes.io/disk-pressure", "NoSchedule");
    tolerate(out, "node.kubernetes.io/memory-pressure", "NoSchedule");
    tolerate(out, "node.kubernetes.io/pid-pressure", "NoSchedule");
    tolerate(out, "node.kubernetes.io/unschedulable", "NoSchedule");
    if (Boolean.TRUE.equals(spec.getHostNetwork())) {
      tolerate(out, "node.kubernetes.io/network-unavailable", "NoSchedule");
    }
    return out;
  }

  /** Replaces an equal toleration, whose {@code tolerationSeconds} would let the pod be evicted. */
  private static void tolerate(List<Toleration> all, String key, String effect) {
    all.removeIf(one ->
        key.equals(one.getKey())
            && effect.equals(one.getEffect())
            && "Exists".equals(one.getOperator()));
    all.add(new TolerationBuilder().withKey(key).withOperator("Exists").withEffect(effect).build());
  }

  /** Returns whether a new daemon pod should be created on the node. */
  static boolean shouldRun(DaemonSet set, Node node) {
    return fits(set, node, false);
  }

  /** Returns whether an existing daemon pod may keep running on the node. */
  static boolean shouldContinueRunning(DaemonSet set, Node node) {
    return fits(set, node, true);
  }

  private static boolean fits(DaemonSet set, Node node, boolean alreadyRunning) {
    PodSpec spec = set.getSpec().getTemplate().getSpec();
    String nodeName = spec.getNodeName();
    if (nodeName != null && !nodeName.isEmpty() && !nodeName.equals(node.getMetadata().getName())) {
      return false;
    }
    if (!NodeSelectors.matches(spec, node)) {
      return false;
    }
    List<Toleration> tolerations = tolerations(spec);
    List<Taint> taints = node.getSpec() == null ? List.of() : node.getSpec().getTaints();
    return taints.stream()
        .filter(taint ->
            "NoExecute".equals(taint.getEffect())
                || (!alreadyRunning && "NoSchedule".equals(taint.getEffect())))
        .allMatch(taint -> Tolerations.tolerated(taint, tolerations));
  }
}
