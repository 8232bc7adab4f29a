package kontiki.orchestrator.dashboard.section;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ReferencedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.timeline.WorkloadName;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Health;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import kontiki.orchestrator.dashboard.object.ObjectRow;
import kontiki.orchestrator.dashboard.section.Section.Value;

/**
 * The sections that need other objects, such as a workload's pods and a Service's endpoints. A
 * section that cannot be read says why. Used once, by one thread.
 */
public final class RelatedSections {
  private static final int MAX_LISTED = 5000;
  private static final int MAX_BACKENDS = 20;

  private final SectionBuilder page = new SectionBuilder();
  private final ClusterAccess cluster;
  private final CtlFetchedObject object;
  private final ObjectLinks links;

  private RelatedSections(ClusterAccess cluster, CtlFetchedObject object) {
    this.cluster = cluster;
    this.object = object;
    this.links = new ObjectLinks(cluster.resources(), object.namespace());
  }

  public static List<Section> read(ClusterAccess cluster, CtlFetchedObject object) {
    RelatedSections sections = new RelatedSections(cluster, object);
    sections.add();
    return sections.page.buildPage();
  }

  private void add() {
    switch (ServedResources.id(object.resource())) {
      case "deployments.apps" -> {
        addPods();
        addObjects("ReplicaSets", "replicasets.apps", labels(object.selector()), this::owns);
      }
      case "replicasets.apps",
          "statefulsets.apps",
          "daemonsets.apps",
          "jobs.batch",
          "replicationcontrollers" ->
          addPods();
      case "cronjobs.batch" ->
          addObjects("Jobs", "jobs.batch", "includeObject=Metadata", this::owns);
      case "persistentvolumeclaims" ->
          addObjects("Used By", "pods", "includeObject=Object", this::mountsPvc);
      case "services" -> {
        if (!object.string("spec", "type").equals("ExternalName")) {
          addEndpoints(page.section("Endpoints"), object.name());
        }
      }
      case "ingresses.networking.k8s.io" -> addBackends();
      case "nodes" -> addNode();
      case "namespaces" -> {
        addPolicies("ResourceQuotas", "resourcequotas", ResourceSections::addQuota);
        addPolicies("LimitRanges", "limitranges", ResourceSections::addLimitRange);
      }
      default -> {}
    }
  }

  private static String labels(String selector) {
    return "labelSelector=" + ApiRequest.escape(selector);
  }

  private boolean owns(JsonObject other) {
    return isOwner(object.json(), other);
  }

  private static boolean isOwner(JsonObject owner, JsonObject dependent) {
    return dependent.objectOrEmpty("metadata").objects("ownerReferences").stream()
        .anyMatch(one -> owner.stringOrEmpty("metadata", "uid").equals(one.get("uid")));
  }

  /** The PVC of an ephemeral volume is owned by its pod. */
  private boolean mountsPvc(JsonObject pod) {
    return isOwner(pod, object.json())
        || pod.objectOrEmpty("spec").objects("volumes").stream()
            .anyMatch(
                volume -> object.name().equals(volume.at("persistentVolumeClaim", "claimName")));
  }

  private void addPods() {
    WorkloadName workload = new WorkloadName(object.resource(), object.namespace(), object.name());
    addObjects("Pods", "pods", labels(workload.podSelector(object.json())), workload::hasPod);
  }

  /** Lists objects, the unhealthy ones first. */
  private void addObjects(
      String title, String resource, String query, Predicate<JsonObject> filter) {
    SectionBuilder table =
        page.section(title)
            .columns("Name", "Status", "Restarts", "Node", "Revision", "Images", "Age");
    Map<Health, List<List<Object>>> rows = new EnumMap<>(Health.class);
    list(
        table,
        resource,
        object.namespace(),
        query,
        row -> {
          if (filter.test(row.object().json())) {
            rows.computeIfAbsent(row.health().health(), _ -> new ArrayList<>())
                .add(
                    List.of(
                        links.to(row.object().kind(), row.object().name()),
                        status(row),
                        row.cell("Restarts"),
                        links.to("Node", row.cell("Node").replace("<none>", "")),
                        row.object()
                            .string("metadata", "annotations", "deployment.kubernetes.io/revision"),
                        row.cell("Images"),
                        row.cell("Age")));
          }
        });
    rows.values().forEach(same -> same.forEach(cells -> table.row(cells.toArray())));
    table.noteIfEmpty("None");
  }

  private static Value status(ObjectRow row) {
    return new Value(row.health().status(), null, row.health().health());
  }

  private void addBackends() {
    List<ReferencedObject> services =
        ReferencedObject.ofRoute(object).stream()
            .filter(one -> one.kind().equals("Service"))
            .toList();
    SectionBuilder all = page.section("Endpoints");
    services.stream()
        .limit(MAX_BACKENDS)
        .forEach(one -> addEndpoints(all.section("Service", one.name()), one.name()));
    if (services.size() > MAX_BACKENDS) {
      all.note("Only the first " + MAX_BACKENDS + " Services are shown.");
    }
  }

  private void addEndpoints(SectionBuilder table, String service) {
    table.columns("Address", "Ports", "Status", "Pod", "Node");
    list(
        table,
        "endpointslices.discovery.k8s.io",
        object.namespace(),
        "includeObject=Object&" + labels("kubernetes.io/service-name=" + service),
        row -> {
          Value ports =
              Value.of(
                  row.object().json().objects("ports").stream()
                      .map(port ->
                          JsonFields.inlineOr(port.get("port"), "all") + "/" + port.get("protocol"))
                      .toList());
          for (JsonObject endpoint : row.object().json().objects("endpoints")) {
            Value state =
                Objects.equals(endpoint.at("conditions", "ready"), false)
                    ? new Value(
                        endpoint.objectOrEmpty("conditions").bool("terminating")
                            ? "Terminating"
                            : "Not ready",
                        null,
                        Health.WARNING)
                    : new Value("Ready", null, Health.OK);
            table.row(
                endpoint.get("addresses"),
                ports,
                state,
                links.to(
                    endpoint.stringOrEmpty("targetRef", "kind"),
                    endpoint.stringOrEmpty("targetRef", "name")),
                links.to("Node", endpoint.string("nodeName", "")));
          }
        });
    table.noteIfEmpty("No endpoints");
    if (!object.kind().equals("Service")) {
      request(
          table,
          () -> {
            if (cluster
                .api()
                .find(ResourceDiscovery.SERVICES.path(object.namespace(), service))
                .isEmpty()) {
              table.field("Status", new Value("The Service does not exist", null, Health.ERROR));
            }
          });
    }
  }

  private void addNode() {
    Amounts allocatable = Amounts.of(object.object("status", "allocatable"));
    SectionBuilder totals =
        page.section("Allocated Resources")
            .columns("Resource", "Requests", "Limits", "Allocatable");
    SectionBuilder pods =
        page.section("Pods")
            .columns(
                "Namespace",
                "Name",
                "Status",
                "CPU Requests",
                "CPU Limits",
                "Memory Requests",
                "Memory Limits",
                "Age");
    List<Amounts> requests = new ArrayList<>();
    List<Amounts> limits = new ArrayList<>();
    String selector =
        "spec.nodeName=" + object.name() + ",status.phase!=Succeeded,status.phase!=Failed";
    boolean complete =
        list(
            pods,
            "pods",
            "",
            "includeObject=Object&fieldSelector=" + ApiRequest.escape(selector),
            row -> {
              CtlFetchedObject pod = row.object();
              requests.add(PodAmounts.requests(pod.object("spec")).with("pods", Quantity.of(1)));
              limits.add(PodAmounts.limits(pod.object("spec")));
              pods.row(
                  pod.namespace(),
                  new ObjectLinks(cluster.resources(), pod.namespace()).to("Pod", pod.name()),
                  status(row),
                  ResourceSections.share("cpu", requests.getLast(), allocatable),
                  ResourceSections.share("cpu", limits.getLast(), allocatable),
                  ResourceSections.share("memory", requests.getLast(), allocatable),
                  ResourceSections.share("memory", limits.getLast(), allocatable),
                  row.cell("Age"));
            });
    if (complete) {
      Amounts requested = requests.stream().reduce(Amounts.NONE, Amounts::plus);
      Amounts limited = limits.stream().reduce(Amounts.NONE, Amounts::plus);
      allocatable
          .byName()
          .forEach((name, all) ->
              totals.row(
                  name,
                  ResourceSections.share(name, requested, allocatable),
                  name.equals("pods") ? "" : ResourceSections.share(name, limited, allocatable),
                  ResourceSections.amount(name, all)));
    }
    SectionBuilder lease = page.section("Lease").collapsed();
    request(
        lease,
        () ->
            cluster
                .api()
                .find(
                    cluster
                        .resources()
                        .resource("leases.coordination.k8s.io")
                        .path("kube-node-lease", object.name()))
                .ifPresent(
                    found -> new GeneralLayout(links).add(lease, found.objectOrEmpty("spec"))));
  }

  private void addPolicies(
      String title, String resource, BiConsumer<SectionBuilder, JsonObject> layout) {
    SectionBuilder all = page.section(title);
    list(
        all,
        resource,
        object.name(),
        "includeObject=Object",
        row -> {
          SectionBuilder one = all.section(row.object().kind(), row.object().name());
          layout.accept(one, row.object().json());
          new GeneralLayout(links).add(one, row.object().object("spec"));
        });
  }

  /** Returns false, and adds a note to the section, unless it has read the whole list. */
  private boolean list(
      SectionBuilder section,
      String id,
      String namespace,
      String query,
      Consumer<ObjectRow> consumer) {
    AtomicInteger count = new AtomicInteger();
    boolean succeeded =
        request(
            section,
            () -> {
              Resource resource = cluster.resources().resource(id);
              PagedList.readTables(
                  cluster.api(),
                  resource.path(namespace),
                  query,
                  table -> {
                    List<ObjectRow> rows = ObjectRow.of(resource, table);
                    rows.forEach(consumer);
                    return count.addAndGet(rows.size()) < MAX_LISTED;
                  });
            });
    if (count.get() >= MAX_LISTED) {
      section.note("Only the first " + count + " objects were read.");
    }
    return succeeded && count.get() < MAX_LISTED;
  }

  private static boolean request(SectionBuilder section, Runnable request) {
    try {
      request.run();
      return true;
    } catch (ApiException e) {
      section.note("Cannot be read: " + e.getMessage());
      return false;
    }
  }
}
