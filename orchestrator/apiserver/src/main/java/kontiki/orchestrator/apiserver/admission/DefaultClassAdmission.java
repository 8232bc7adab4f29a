package kontiki.orchestrator.apiserver.admission;

import java.util.Comparator;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.StoredResource;

/**
 * Sets the default storage or ingress class on new objects that specify none. If there are several
 * defaults, the newest wins. An empty class name means that the object wants no class.
 */
public final class DefaultClassAdmission implements AdmissionPlugin {
  private final String resource;
  private final ClassKeys keys;
  private final StoredResource classes;

  /**
   * The field and annotations that link objects to classes.
   *
   * @param field the spec field that names the class
   * @param annotation the legacy annotation that names the class
   * @param defaultAnnotations annotations that mark a class as the default
   */
  private record ClassKeys(String field, String annotation, List<String> defaultAnnotations) {}

  private DefaultClassAdmission(String resource, ClassKeys keys, StoredResource classes) {
    this.resource = resource;
    this.keys = keys;
    this.classes = classes;
  }

  /** Creates the DefaultStorageClass plugin. */
  public static DefaultClassAdmission ofStorage(StoredResource classes) {
    return new DefaultClassAdmission(
        "persistentvolumeclaims",
        new ClassKeys(
            "storageClassName",
            "volume.beta.kubernetes.io/storage-class",
            List.of(
                "storageclass.kubernetes.io/is-default-class",
                "storageclass.beta.kubernetes.io/is-default-class")),
        classes);
  }

  /** Creates the DefaultIngressClass plugin. */
  public static DefaultClassAdmission ofIngress(StoredResource classes) {
    return new DefaultClassAdmission(
        "ingresses.networking.k8s.io",
        new ClassKeys(
            "ingressClassName",
            "kubernetes.io/ingress.class",
            List.of("ingressclass.kubernetes.io/is-default-class")),
        classes);
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject object = request.object();
    if (object == null
        || request.operation() != AdmissionRequest.Operation.CREATE
        || !request.call().subresource().isEmpty()
        || !request.call().type().groupResource().equals(resource)
        || object.at("spec", keys.field()) != null
        || object.at("metadata", "annotations", keys.annotation()) != null) {
      return;
    }
    classes.cache().all().stream()
        .filter(this::isDefault)
        .min(
            Comparator.comparing(DefaultClassAdmission::creationTimestamp)
                .reversed()
                .thenComparing(CachedObject::name))
        .ifPresent(found -> object.ensureObject("spec").put(keys.field(), found.name()));
  }

  private boolean isDefault(CachedObject each) {
    JsonObject annotations = each.tree().objectOrEmpty("metadata", "annotations");
    return keys.defaultAnnotations().stream()
        .anyMatch(annotation -> "true".equals(annotations.get(annotation)));
  }

  /** UTC timestamps sort chronologically as strings. */
  private static String creationTimestamp(CachedObject each) {
    return String.valueOf(each.tree().stringAt("metadata", "creationTimestamp"));
  }
}
