package kontiki.orchestrator.compose.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.InspectionPods.Found;
import kontiki.orchestrator.compose.run.InspectionPods.Outcome;
import kontiki.orchestrator.compose.run.InspectionPods.Query;
import kontiki.orchestrator.compose.run.InspectionPods.Unknown;
import kontiki.orchestrator.compose.translate.AnonymousVolumes;
import kontiki.orchestrator.compose.translate.ClusterFacts;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.SecurityTranslator;
import kontiki.orchestrator.compose.translate.ServicePlan;
import kontiki.orchestrator.objects.ImageInspection.Accounts;
import kontiki.orchestrator.objects.ImageInspection.HealthCheck;
import kontiki.orchestrator.objects.ImageInspection.Request;
import kontiki.orchestrator.objects.ImageInspection.Result;
import kontiki.orchestrator.objects.ImageInspection.User;
import org.jspecify.annotations.Nullable;

/** Adds {@link ClusterFacts} to a project. It changes no service. Used by one thread. */
public final class ClusterFactsReader {
  private final ImageChecker checker;
  private final ProjectClient client;
  private final List<ProjectObject> pvcs;
  private final Map<String, ProjectObject> workloads;
  private final Set<String> hostPaths = new TreeSet<>();

  public ClusterFactsReader(ImageChecker checker) {
    this.checker = checker;
    this.client = checker.client();
    this.pvcs = client.list(ObjectKind.PVC);
    this.workloads = client.workloads();
    pvcs.forEach(
        pvc -> hostPaths.add(pvc.text("metadata", "annotations", BackupCoverage.HOST_PATH)));
    workloads.values().forEach(w -> hostPaths.addAll(BackupCoverage.writtenHostPaths(w.json())));
    hostPaths.remove("");
  }

  /**
   * Assumes that each image has a health check and all names, so that a translation reports only
   * the problems of the files. Its objects must not be applied.
   */
  public ComposeProject assume(ComposeProject project) {
    return assume(project, _ -> List.of());
  }

  /** Also assumes that the image of each service declares the given volumes. */
  public ComposeProject assume(ComposeProject project, Function<String, List<String>> volumes) {
    ComposeProject result = project;
    for (String key : project.allServices().entries().keySet()) {
      Accounts accounts = new Accounts(new TreeMap<>(), new TreeMap<>());
      for (String name : SecurityTranslator.accountNames(project.allServices().get(key))) {
        accounts.users().put(name, new User(0, 0));
        accounts.groups().put(name, 0L);
      }
      var check = new HealthCheck(List.of("CMD", "true"), 0, 0, 0, 0);
      var image = new Result(volumes.apply(key), check, accounts, true, Map.of());
      result =
          new ClusterFacts(image, generations(ObjectNames.dnsLabel(key), false), hostPaths)
              .addTo(result, key);
    }
    return result;
  }

  /**
   * Reads the images on the nodes, which pull those that they lack.
   *
   * @param drafts the translation of {@link #assume}
   * @param renewed the services that get new anonymous volumes
   * @param optional whether to continue with an image that cannot be read
   */
  public ComposeProject read(
      ComposeProject project, List<ServicePlan> drafts, Set<String> renewed, boolean optional)
      throws InterruptedException {
    Map<String, ServicePlan> draftsByName = new HashMap<>();
    drafts.forEach(draft -> draftsByName.put(draft.name(), draft));
    Predicate<String> hasNode = architectures();
    List<ProjectObject> pods = client.list(ObjectKind.POD);
    Set<String> ready = new HashSet<>();
    client.readyNodes().forEach(node -> ready.add(node.name()));
    Map<String, Query> queries = new HashMap<>();
    project
        .services()
        .forEach((key, service) -> {
          ServicePlan draft = draftsByName.get(name(key, service));
          if (draft != null
              && hasNode.test(podSpec(draft).stringOrEmpty("nodeSelector", "kubernetes.io/arch"))
              && service.get("deploy", "replicas").or(service.get("scale")).integer(1) > 0) {
            queries.put(key, query(service, draft, pods, ready));
          }
        });
    Map<Query, Outcome> outcomes = new InspectionPods(checker).run(Set.copyOf(queries.values()));
    ComposeProject result = project;
    for (String key : project.allServices().entries().keySet()) {
      String name = name(key, project.allServices().get(key));
      Result image =
          switch (queries.containsKey(key) ? outcomes.get(queries.get(key)) : null) {
            case null -> recorded(key, project.image(key)).orElse(null);
            case Found found -> found.result();
            case Unknown unknown -> fallBack(key, project.image(key), unknown.reason(), optional);
          };
      result =
          new ClusterFacts(image, generations(name, renewed.contains(name)), hostPaths)
              .addTo(result, key);
    }
    return result;
  }

  /** Like {@link #read}, but only for the services that {@code run} creates. */
  public ComposeProject readForRun(
      ComposeProject project, List<ServicePlan> drafts, boolean optional)
      throws InterruptedException {
    List<ServicePlan> created =
        drafts.stream().filter(draft -> !workloads.containsKey(draft.name())).toList();
    return read(project, created, Set.of(), optional);
  }

  private static String name(String key, ComposeNode service) {
    return ObjectNames.dnsLabel(service.get(ComposeProject.ONE_OFF_KEY).text(key));
  }

  private static JsonObject podSpec(ServicePlan plan) {
    return plan.workload().json().objectOrEmpty("spec", "template", "spec");
  }

  /** Returns whether the cluster has a node of an architecture, or of any for an empty string. */
  private Predicate<String> architectures() {
    try {
      List<String> all =
          CtlFetchedObject.list(client.connection(), ResourceDiscovery.NODES, "", null).stream()
              .map(node -> node.string("status", "nodeInfo", "architecture"))
              .toList();
      return wanted -> wanted.isEmpty() ? !all.isEmpty() : all.contains(wanted);
    } catch (ApiException e) {
      if (e.isForbidden()) {
        return _ -> true;
      }
      throw e;
    }
  }

  /** Prefers the node of the service's pod, because each node has its own copy of a tag. */
  private static Query query(
      ComposeNode service, ServicePlan draft, List<ProjectObject> pods, Set<String> readyNodes) {
    JsonObject placement =
        pods.stream()
            .filter(pod -> pod.service().equals(draft.name()))
            .map(pod -> pod.text("spec", "nodeName"))
            .filter(readyNodes::contains)
            .findFirst()
            .map(node -> JsonObject.of("nodeName", node))
            .orElseGet(() -> nodeRules(draft));
    JsonObject container = podSpec(draft).objects("containers").getFirst();
    return new Query(
        container.stringOrEmpty("image"),
        container.stringOrEmpty("imagePullPolicy"),
        placement,
        new Request(SecurityTranslator.accountNames(service), ""));
  }

  /** Returns the fields of a pod's spec that allow the same nodes as those of a service. */
  static JsonObject nodeRules(ServicePlan plan) {
    JsonObject spec = podSpec(plan);
    return JsonObject.of(
        "tolerations",
        spec.objects("tolerations"),
        "nodeSelector",
        spec.objectOrEmpty("nodeSelector"),
        "affinity",
        new JsonObject().putUnlessNull("nodeAffinity", spec.at("affinity", "nodeAffinity")));
  }

  private @Nullable Result fallBack(String key, String image, String reason, boolean optional) {
    String problem = "cannot read the configuration of the image " + image;
    Optional<Result> recorded = recorded(key, image);
    if (recorded.isPresent()) {
      checker.warnings().accept(problem + ", so that of the last 'up' is used: " + reason);
    } else if (optional) {
      checker.warnings().accept(problem + ", so its VOLUME and HEALTHCHECK are ignored: " + reason);
    } else {
      throw new ComposeException(
          "%s, so no service was changed: %s. It may declare a VOLUME, whose data would be lost. Fix the cause, or add --allow-unread-images"
              .formatted(problem, reason));
    }
    return recorded.orElse(null);
  }

  /** Returns what the last {@code up} has read, if the service still has an image of that name. */
  private Optional<Result> recorded(String key, String image) {
    return Optional.ofNullable(workloads.get(ObjectNames.dnsLabel(key)))
        .filter(workload ->
            workload.objects("spec", "template", "spec", "containers").stream()
                .anyMatch(container -> image.equals(container.string("image"))))
        .map(workload -> workload.text("metadata", "annotations", ClusterFacts.IMAGE_ANNOTATION))
        .filter(json -> !json.isEmpty())
        .map(json -> Json.read(json.getBytes(UTF_8), Result.class));
  }

  private Map<String, Integer> generations(String service, boolean renew) {
    Map<String, Integer> generations = new TreeMap<>();
    for (ProjectObject pvc : pvcs) {
      String number = pvc.text("metadata", "annotations", AnonymousVolumes.GENERATION_ANNOTATION);
      if (pvc.text("metadata", "labels", AnonymousVolumes.SERVICE_LABEL).equals(service)
          && number.matches("[0-9]{1,9}")) {
        generations.merge(
            pvc.text("metadata", "annotations", AnonymousVolumes.PATH_ANNOTATION),
            Integer.parseInt(number) + (renew ? 1 : 0),
            Math::max);
      }
    }
    return generations;
  }
}
