package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionObjectLookup;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.registry.ObjectConverter;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/** Resolves a binding's {@code paramRef} to the policy's parameter objects. */
public record PolicyParamResolver(Supplier<ResourceRegistry> registry, Storage storage) {
  /** The parameters of a policy or binding cannot be resolved. */
  static final class ParamResolutionException extends Exception {
    private static final long serialVersionUID = 1L;

    ParamResolutionException(String message) {
      super(message);
    }
  }

  /**
   * Returns the parameter objects; the policy is evaluated once for each. Returns a single null if
   * the policy takes no parameters.
   *
   * @param namespace the request's namespace; empty if it has none
   */
  List<@Nullable JsonObject> find(JsonObject spec, PolicyBinding binding, String namespace)
      throws ParamResolutionException {
    JsonObject kind = spec.object("paramKind");
    JsonObject reference = binding.paramRef();
    if (kind == null || reference == null) {
      return Collections.singletonList(null);
    }
    String apiVersion = kind.string("apiVersion", "");
    ResourceType type = registry.get().catalog().byKind(apiVersion, kind.string("kind", ""));
    if (type == null || !registry.get().isStored(type)) {
      throw new ParamResolutionException("paramKind kind `" + kind + "` not known");
    }
    List<@Nullable JsonObject> found = new ArrayList<>();
    String paramNamespace = paramNamespace(type, reference, namespace);
    StoredResource resource = registry.get().resource(type);
    String name = reference.string("name", "");
    if (!name.isEmpty()) {
      JsonObject object = new AdmissionObjectLookup(resource, storage).find(paramNamespace, name);
      if (object != null) {
        found.add(ObjectConverter.convert(object, type));
      }
    } else {
      LabelSelector selector = LabelSelector.of(reference.object("selector"));
      WatchCache.Snapshot params =
          resource.cache().snapshot(paramNamespace.isEmpty() ? "" : paramNamespace + "/");
      if (!params.unreadable().isEmpty()) {
        throw new ParamResolutionException(params.unreadable().getFirst().message());
      }
      for (CachedObject each : params.objects()) {
        if (selector.matches(each.labels())) {
          found.add(ObjectConverter.convert(each.tree(), type));
        }
      }
    }
    if (found.isEmpty() && reference.string("parameterNotFoundAction", "").equals("Deny")) {
      throw new ParamResolutionException(
          "no params found for policy binding with `Deny` parameterNotFoundAction");
    }
    return found;
  }

  private static String paramNamespace(ResourceType type, JsonObject reference, String namespace)
      throws ParamResolutionException {
    String given = reference.string("namespace", "");
    if (!type.namespaced()) {
      if (!given.isEmpty()) {
        throw new ParamResolutionException(
            "paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
      }
      return "";
    }
    String paramNamespace = given.isEmpty() ? namespace : given;
    if (paramNamespace.isEmpty()) {
      throw new ParamResolutionException(
          "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources");
    }
    return paramNamespace;
  }
}
