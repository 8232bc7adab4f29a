package kontiki.orchestrator.dashboard.object;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.PodTemplates;
import kontiki.orchestrator.dashboard.cluster.Ref;
import org.jspecify.annotations.Nullable;

/** A ConfigMap, Secret, PVC or Service that an object uses. It works without an optional one. */
public record ObjectReference(String kind, String name, boolean optional) {
  /** Every pod gets this volume, with its token and the cluster's CA. */
  private static final String TOKEN_VOLUME_PREFIX = "kube-api-access-";

  /** Returns the references of a pod, or of a workload's template. */
  public static List<ObjectReference> ofPod(JsonObject object) {
    JsonObject spec = PodTemplates.of(object).ensureObject("spec");
    Set<ObjectReference> found = new LinkedHashSet<>();
    for (JsonObject volume : spec.objects("volumes")) {
      add(found, "PersistentVolumeClaim", volume.object("persistentVolumeClaim"), "claimName");
      add(found, "ConfigMap", volume.object("configMap"), "name");
      add(found, "Secret", volume.object("secret"), "secretName");
      JsonObject projected = volume.object("projected");
      if (projected != null && !volume.string("name", "").startsWith(TOKEN_VOLUME_PREFIX)) {
        projected.objects("sources").forEach(source -> addBoth(found, source, ""));
      }
    }
    for (String list : List.of("initContainers", "containers")) {
      for (JsonObject container : spec.objects(list)) {
        container.objects("envFrom").forEach(source -> addBoth(found, source, "Ref"));
        container.objects("env").forEach(env -> addBoth(found, env.object("valueFrom"), "KeyRef"));
      }
    }
    spec.objects("imagePullSecrets").forEach(secret -> add(found, "Secret", secret, "name"));
    return List.copyOf(found);
  }

  /**
   * Returns the Services and TLS Secrets of an Ingress or a Gateway API route, in its namespace.
   */
  static List<ObjectReference> ofRoute(CtlFetchedObject route) {
    JsonObject spec = route.object("spec");
    Set<ObjectReference> found = new LinkedHashSet<>();
    add(found, "Service", spec.objectAt("defaultBackend", "service"), "name");
    for (JsonObject rule : spec.objects("rules")) {
      if (rule.get("http") instanceof JsonObject http) {
        http.objects("paths")
            .forEach(path -> add(found, "Service", path.objectAt("backend", "service"), "name"));
      }
      for (JsonObject backend : rule.objects("backendRefs")) {
        if (backend.string("kind", "Service").equals("Service")
            && backend.string("group", "").isEmpty()
            && backend.string("namespace", route.namespace()).equals(route.namespace())) {
          add(found, "Service", backend, "name");
        }
      }
    }
    spec.objects("tls").forEach(tls -> add(found, "Secret", tls, "secretName"));
    return List.copyOf(found);
  }

  private static void addBoth(
      Set<ObjectReference> found, @Nullable JsonObject source, String suffix) {
    if (source != null) {
      add(found, "ConfigMap", source.object("configMap" + suffix), "name");
      add(found, "Secret", source.object("secret" + suffix), "name");
    }
  }

  private static void add(
      Set<ObjectReference> found, String kind, @Nullable JsonObject source, String nameField) {
    if (source != null && !source.string(nameField, "").isEmpty()) {
      found.add(new ObjectReference(kind, source.string(nameField, ""), source.bool("optional")));
    }
  }

  /** Links to the object in a namespace. */
  public Ref in(String namespace) {
    return new Ref(kind.toLowerCase(Locale.ROOT) + "s", kind, namespace, name);
  }
}
