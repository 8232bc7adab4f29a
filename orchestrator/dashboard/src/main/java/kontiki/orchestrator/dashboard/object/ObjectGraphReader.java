package kontiki.orchestrator.dashboard.object;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.cli.OwnershipTree;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.problems.BoundedRequests;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import kontiki.orchestrator.dashboard.cluster.Target;

/**
 * Lists the objects around one object, and caches them for each namespace. A resource that cannot
 * be listed is left out. Thread-safe.
 */
public final class ObjectGraphReader {
  private static final int MAX_OBJECTS_PER_RESOURCE = 2000;
  private static final int MAX_OTHER_RESOURCES = 300;
  private static final int MAX_CACHED = 16;
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAIN_LIFETIME = Duration.ofSeconds(2);
  private static final Duration OTHER_LIFETIME = Duration.ofSeconds(30);

  /** The resources whose spec is needed. Of all others, only the metadata is read. */
  private static final Set<String> WITH_SPEC =
      Stream.concat(
              GraphObject.ROUTES.stream(),
              Stream.of(
                  "pods",
                  "services",
                  "deployments.apps",
                  "replicasets.apps",
                  "statefulsets.apps",
                  "daemonsets.apps",
                  "jobs.batch",
                  "cronjobs.batch"))
          .collect(Collectors.toUnmodifiableSet());

  /** The resources that pods use. They and those above are the main ones, which are read often. */
  static final Set<String> USED_BY_PODS = Set.of("configmaps", "secrets", "persistentvolumeclaims");

  /** These have no owners. Listing them causes a deprecation warning, or reads all metrics. */
  private static final Set<String> SKIPPED =
      Set.of("endpoints", "componentstatuses", "pods.metrics.k8s.io", "nodes.metrics.k8s.io");

  /** The selector is an encoded query parameter, or empty. */
  private record Query(List<Resource> resources, String namespace, String selector) {}

  private final ClusterAccess cluster;
  private final RefreshingCache<Query, ObjectGraph.Listing> main;
  private final RefreshingCache<Query, ObjectGraph.Listing> other;

  public ObjectGraphReader(ClusterAccess cluster) {
    this.cluster = cluster;
    this.main = new RefreshingCache<>(cluster.clock(), MAIN_LIFETIME, MAX_CACHED);
    this.other = new RefreshingCache<>(cluster.clock(), OTHER_LIFETIME, MAX_CACHED);
  }

  /** Returns a graph that has the target if, and only if, it exists now. */
  ObjectGraph read(Target target) {
    Optional<ObjectRow> row = ObjectRow.find(cluster.api(), target);
    List<ObjectGraph.Listing> listings = new ArrayList<>();
    if (target.is("nodes")) {
      listings.add(
          pods(
              "",
              "fieldSelector",
              new FieldSelector.Term("spec.nodeName", true, target.name()).toString()));
    } else {
      Map<Boolean, List<Resource>> resources =
          OwnershipTree.resources(cluster.resources().discovery(), target.namespace()).stream()
              .filter(one -> !SKIPPED.contains(ServedResources.id(one)))
              .collect(Collectors.partitioningBy(ObjectGraphReader::isMain));
      Query often = new Query(resources.getOrDefault(true, List.of()), target.namespace(), "");
      Query rarely =
          new Query(
              resources.getOrDefault(false, List.of()).stream().limit(MAX_OTHER_RESOURCES).toList(),
              target.namespace(),
              "");
      ObjectGraph.Listing listing = main.get(often, () -> list(often));
      listings.add(listing);
      other.getIfReady(rarely, () -> list(rarely)).ifPresent(listings::add);
      if (!listing.complete().contains("pods")
          && row.isPresent()
          && hasPodSelector(row.get().object())) {
        listings.add(pods(target.namespace(), "labelSelector", row.get().object().selector()));
      }
    }
    return new ObjectGraph(listings, target.ref(), row.map(GraphObject::of));
  }

  private static boolean isMain(Resource resource) {
    return WITH_SPEC.contains(ServedResources.id(resource))
        || USED_BY_PODS.contains(ServedResources.id(resource));
  }

  private static boolean hasPodSelector(CtlFetchedObject object) {
    return isMain(object.resource()) && !object.object("spec", "selector").isEmpty();
  }

  private ObjectGraph.Listing pods(String namespace, String parameter, String selector) {
    Query query =
        new Query(
            List.of(ResourceDiscovery.PODS),
            namespace,
            "&" + parameter + "=" + ApiRequest.escape(selector));
    return main.get(query, () -> list(query));
  }

  private ObjectGraph.Listing list(Query query) throws InterruptedException {
    List<GraphObject> objects = new ArrayList<>();
    Set<String> complete = new HashSet<>();
    var results =
        BoundedRequests.run(query.resources(), resource -> list(resource, query), LIST_TIMEOUT);
    for (int i = 0; i < results.size(); i++) {
      List<GraphObject> listed = results.get(i).value();
      Resource resource = query.resources().get(i);
      ApiException failure = results.get(i).failure();
      if (listed != null) {
        objects.addAll(listed);
        if (listed.size() < MAX_OBJECTS_PER_RESOURCE && query.selector().isEmpty()) {
          complete.add(ServedResources.id(resource));
        }
      } else if (failure != null && failure.code() == 0 && isMain(resource)) {
        throw failure;
      }
    }
    return new ObjectGraph.Listing(objects, complete);
  }

  private List<GraphObject> list(Resource resource, Query query) {
    List<GraphObject> objects = new ArrayList<>();
    String include = WITH_SPEC.contains(ServedResources.id(resource)) ? "Object" : "Metadata";
    PagedList.readTables(
        cluster.api(),
        resource.path(query.namespace()),
        "includeObject=" + include + query.selector(),
        table -> {
          ObjectRow.of(resource, table).forEach(row -> objects.add(GraphObject.of(row)));
          return objects.size() < MAX_OBJECTS_PER_RESOURCE;
        });
    return objects;
  }
}
