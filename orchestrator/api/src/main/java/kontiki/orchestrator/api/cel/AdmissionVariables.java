package kontiki.orchestrator.api.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.internal.functions.AuthorizerFunctions;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The request variables available to admission expressions: {@code object}, {@code oldObject},
 * {@code request}, {@code namespaceObject}, {@code authorizer} and {@code params} (apiserver,
 * pkg/admission/plugin/cel). The JSON trees must not be modified during evaluation.
 *
 * @param object the object to be stored, or null on delete
 * @param oldObject the stored object, or null on create
 * @param request an admission.k8s.io/v1 AdmissionRequest, without the objects
 * @param namespaceObject the object's namespace, or null if it is cluster-scoped
 * @param authorizer handles the authorization checks that expressions make
 */
public record AdmissionVariables(
    @Nullable JsonObject object,
    @Nullable JsonObject oldObject,
    JsonObject request,
    @Nullable JsonObject namespaceObject,
    Authorizer authorizer)
    implements Variables {

  @Override
  public @Nullable Object find(String name) {
    return switch (name) {
      case "object" -> CelValues.of(object);
      case "oldObject" -> CelValues.of(oldObject);
      case "request" -> request;
      case "namespaceObject" -> CelValues.of(namespaceObject);
      case "authorizer" -> new AuthorizerFunctions.PendingCheck(authorizer, new JsonObject());
      case "authorizer.requestResource" ->
          AuthorizerFunctions.PendingCheck.ofRequest(authorizer, request);
      default -> null;
    };
  }

  /** Returns the environment that declares these variables. */
  static Environment environment() {
    return Holder.ENVIRONMENT;
  }

  /** Defers loading the CEL types until the first expression is compiled. */
  private static final class Holder {
    private static final CelType STRING = SimpleType.STRING;
    private static final CelType STRING_LIST = ListType.create(STRING);
    private static final CelType LABELS = MapType.create(STRING, STRING);

    static final Environment ENVIRONMENT = environment();

    private static Environment environment() {
      StructType kind = stringStruct("kubernetes.GroupVersionKind", "group", "version", "kind");
      StructType resource =
          stringStruct("kubernetes.GroupVersionResource", "group", "version", "resource");
      StructType user =
          CelBaseEnvironment.struct(
              "kubernetes.UserInfo",
              Map.of(
                  "username", STRING,
                  "uid", STRING,
                  "groups", STRING_LIST,
                  "extra", MapType.create(STRING, STRING_LIST)));
      Map<String, CelType> request = new LinkedHashMap<>();
      request.put("kind", kind);
      request.put("requestKind", kind);
      request.put("resource", resource);
      request.put("requestResource", resource);
      for (String field :
          List.of("subResource", "requestSubResource", "name", "namespace", "operation")) {
        request.put(field, STRING);
      }
      request.put("userInfo", user);
      request.put("dryRun", SimpleType.BOOL);
      request.put("options", SimpleType.DYN);
      StructType review = CelBaseEnvironment.struct("kubernetes.AdmissionRequest", request);
      Map<String, CelType> variables = new LinkedHashMap<>();
      variables.put("object", SimpleType.DYN);
      variables.put("oldObject", SimpleType.DYN);
      variables.put("request", review);
      variables.put("authorizer", AuthorizerFunctions.AUTHORIZER.type());
      variables.put("authorizer.requestResource", AuthorizerFunctions.RESOURCE_CHECK.type());
      Environment environment = new Environment(variables, List.of(kind, resource, user, review));
      return withNamespaceObject(environment);
    }

    private static StructType stringStruct(String name, String... fields) {
      Map<String, CelType> types = new LinkedHashMap<>();
      for (String field : fields) {
        types.put(field, STRING);
      }
      return CelBaseEnvironment.struct(name, types);
    }

    private static Environment withNamespaceObject(Environment environment) {
      Map<String, CelType> metadata = new LinkedHashMap<>();
      for (String field :
          List.of("name", "generateName", "namespace", "UID", "uid", "resourceVersion")) {
        metadata.put(field, STRING);
      }
      metadata.put("labels", LABELS);
      metadata.put("annotations", LABELS);
      metadata.put("finalizers", STRING_LIST);
      metadata.put("generation", SimpleType.INT);
      metadata.put("deletionGracePeriodSeconds", SimpleType.INT);
      metadata.put("creationTimestamp", SimpleType.TIMESTAMP);
      metadata.put("deletionTimestamp", SimpleType.TIMESTAMP);
      StructType meta = CelBaseEnvironment.struct("kubernetes.NamespaceMetadata", metadata);
      StructType spec =
          CelBaseEnvironment.struct("kubernetes.NamespaceSpec", Map.of("finalizers", STRING_LIST));
      StructType condition =
          CelBaseEnvironment.struct(
              "kubernetes.NamespaceCondition",
              Map.of(
                  "status", STRING,
                  "type", STRING,
                  "lastTransitionTime", SimpleType.TIMESTAMP,
                  "message", STRING,
                  "reason", STRING));
      StructType status =
          CelBaseEnvironment.struct(
              "kubernetes.NamespaceStatus",
              Map.of("conditions", ListType.create(condition), "phase", STRING));
      StructType namespace =
          CelBaseEnvironment.struct(
              "kubernetes.Namespace", Map.of("metadata", meta, "spec", spec, "status", status));
      return environment.with(
          "namespaceObject", namespace, List.of(meta, spec, condition, status, namespace));
    }
  }
}
