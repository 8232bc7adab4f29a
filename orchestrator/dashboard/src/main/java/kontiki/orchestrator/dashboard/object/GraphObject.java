package kontiki.orchestrator.dashboard.object;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.OwnershipTree;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.PodTemplates;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.cluster.RowHealth;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import org.jspecify.annotations.Nullable;

/**
 * What a tree needs to know about an object. It holds no data of a ConfigMap or Secret.
 *
 * @param podLabels the labels of a pod or of a workload's template; null for other objects
 * @param podSelector the selector of a Service
 * @param references the objects of its namespace that it uses: those of a pod or template, and the
 *     Services and Secrets of an Ingress or route
 */
record GraphObject(
    OwnershipTree.Node node,
    Ref ref,
    RowHealth health,
    @Nullable JsonObject podLabels,
    LabelSelector podSelector,
    List<ObjectReference> references) {

  static final String INGRESSES = "ingresses.networking.k8s.io";
  static final Set<String> ROUTES =
      Set.of(
          INGRESSES,
          "httproutes.gateway.networking.k8s.io",
          "grpcroutes.gateway.networking.k8s.io");

  static GraphObject of(ObjectRow row) {
    CtlFetchedObject object = row.object();
    String resource = ServedResources.id(object.resource());
    JsonObject template = PodTemplates.of(object.json());
    JsonObject selector = object.object("spec", "selector");
    return new GraphObject(
        OwnershipTree.Node.of(object.resource(), object.object("metadata"), ""),
        new Ref(resource, object.kind(), object.namespace(), object.name()),
        row.health(),
        template.isEmpty() ? null : template.objectOrEmpty("metadata", "labels"),
        resource.equals("services") && !selector.isEmpty()
            ? LabelSelector.ofMap(selector)
            : LabelSelector.NOTHING,
        ROUTES.contains(resource)
            ? ObjectReference.ofRoute(object)
            : ObjectReference.ofPod(object.json()));
  }

  boolean is(String resource) {
    return ref.resource().equals(resource);
  }

  /** Returns whether it is a Service that selects a pod, or the pods of a workload. */
  boolean selects(GraphObject other) {
    return other.podLabels != null && podSelector.matches(other.podLabels);
  }

  boolean uses(Ref other) {
    return references.stream().anyMatch(one -> one.in(ref.namespace()).equals(other));
  }
}
