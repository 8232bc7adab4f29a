package kontiki.orchestrator.controllers.garbage;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import kontiki.orchestrator.client.Discovery;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.controllers.ControllerContext;

/**
 * Metadata-only informers for every served kind that no other controller watches, including custom
 * resources. Not thread-safe: only the garbage collector's discovery worker uses it.
 */
final class MetadataInformers {
  /** Resources that have no owners or change too often to be worth watching. */
  private static final Set<String> IGNORED_RESOURCES =
      Set.of("events", "events.events.k8s.io", "componentstatuses", "bindings");

  private final ControllerContext context;
  private final List<Function<ResourceRef, ResourceHandler<HasMetadata>>> handlers;
  private final Set<String> alreadyWatched;
  private final Map<String, Informer<PartialObjectMetadata>> informers = new LinkedHashMap<>();

  MetadataInformers(
      ControllerContext context,
      Set<String> alreadyWatched,
      List<Function<ResourceRef, ResourceHandler<HasMetadata>>> handlers) {
    this.context = context;
    this.alreadyWatched = Set.copyOf(alreadyWatched);
    this.handlers = List.copyOf(handlers);
  }

  /** Creates and returns informers for new kinds, and closes those of kinds no longer served. */
  List<Informer<PartialObjectMetadata>> refresh(List<Discovery.Served> served) {
    List<Informer<PartialObjectMetadata>> created = new ArrayList<>();
    Set<String> wanted = new HashSet<>();
    for (Discovery.Served one : served) {
      String name = one.ref().qualifiedName();
      boolean watchable =
          one.preferred() && one.verbs().containsAll(Set.of("list", "watch", "delete"));
      if (!watchable || IGNORED_RESOURCES.contains(name) || alreadyWatched.contains(name)) {
        continue;
      }
      wanted.add(name);
      if (!informers.containsKey(name)) {
        Informer<PartialObjectMetadata> informer = informer(one.ref());
        informers.put(name, informer);
        created.add(informer);
      }
    }
    informers.forEach((name, informer) -> {
      if (!wanted.contains(name)) {
        informer.close();
      }
    });
    informers.keySet().retainAll(wanted);
    return created;
  }

  private Informer<PartialObjectMetadata> informer(ResourceRef ref) {
    Informer<PartialObjectMetadata> informer =
        new Informer<>(
            context.client().resource(ref, PartialObjectMetadata.class),
            ListOptions.ALL,
            context.clock(),
            context.random());
    handlers.forEach(each -> informer.handler(each.apply(ref)));
    return informer;
  }
}
