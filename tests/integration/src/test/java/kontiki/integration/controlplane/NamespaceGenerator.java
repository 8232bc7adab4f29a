package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;

/** Fills a namespace with random objects of every kind, from {@code restore/namespace.yaml}. */
final class NamespaceGenerator {
  static final String FINALIZER = "example.com/prod-cleanup";

  private static final Pattern CHOICE = Pattern.compile("<<(.*?)>>");
  private static final String POD =
      "tolerations: [{operator: Exists}], containers: [{name: c, image: i,"
          + " env: [{name: URL, value: 'http://web-0.$NS/'}],"
          + " ports: [{containerPort: 80<<|, hostPort: 80>>}]"
          + "<<|||||||, securityContext: {privileged: true}>>}]"
          + "<<||||||, priorityClassName: prod|, hostNetwork: true"
          + "|, volumes: [{name: v, hostPath: {path: /srv/prod}}]"
          + "|, volumes: [{name: v, nfs: {server: 192.0.2.5, path: /a}}]"
          + "|, volumes: [{name: v, csi: {driver: prod.example}}]>>";

  private final NamespaceReader cluster;
  private final ClusterApi api;
  private final RandomGenerator random;
  private final String namespace;
  private final List<JsonObject> owners = new ArrayList<>();

  NamespaceGenerator(NamespaceReader cluster, RandomGenerator random, String namespace) {
    this.cluster = cluster;
    this.api = cluster.api();
    this.random = random;
    this.namespace = namespace;
  }

  static JsonObject yaml(String text) {
    return Yaml.parseObject(text.getBytes(UTF_8), JsonLimits.REQUEST, _ -> {});
  }

  /** Creates the cluster-scoped objects that the namespaces refer to. */
  static void install(ClusterApi api) {
    String crd =
        """
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %1$s.example.com},
          spec: {group: example.com, scope: Namespaced, names: {plural: %1$s, kind: %2$s},
            versions: [{name: v1, served: true, storage: true, subresources: {%3$s},
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
        """;
    String crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    api.create(crds, yaml(crd.formatted("databases", "Database", "status: {}")));
    api.create(crds, yaml(crd.formatted("queues", "Queue", "")));
    api.create(
        "/apis/scheduling.k8s.io/v1/priorityclasses", yaml("{metadata: {name: prod}, value: 9}"));
  }

  /** Returns the kinds that it has created. */
  Set<String> generate() throws IOException, InterruptedException {
    api.create(
        ClusterApi.NAMESPACES,
        instantiate(
            """
            {metadata: {name: $NS, finalizers: [<<|%s>>], annotations: {note: a, team.example.com/tier: prod},
              labels: {tier: prod, pod-security.kubernetes.io/warn: <<baseline|privileged>>}}}
            """
                .formatted(FINALIZER),
            0));
    FederationCluster.await(
        "the default objects",
        () ->
            api.find(ClusterApi.in(namespace, "serviceaccounts"), "default").isPresent()
                && api.find(ClusterApi.in(namespace, "configmaps"), "kube-root-ca.crt")
                    .isPresent());
    // An owner can also be outside the namespace.
    owners.add(api.get("/apis/scheduling.k8s.io/v1/priorityclasses/prod"));
    Set<String> kinds = new TreeSet<>();
    try (InputStream in = getClass().getResourceAsStream("/restore/namespace.yaml")) {
      for (String template : new String(in.readAllBytes(), UTF_8).split("(?m)^---$", -1)) {
        int count = 1 + random.nextInt(2);
        for (int i = 0; i < count; i++) {
          kinds.add(write(instantiate(template.replaceAll("(?m)^#.*", ""), i)));
        }
      }
    }
    finishJobs();
    return kinds;
  }

  private JsonObject instantiate(String template, int index) {
    String text =
        CHOICE
            .matcher(template.replace("$POD", POD))
            .replaceAll(choice -> Matcher.quoteReplacement(pick(choice.group(1).split("\\|", -1))));
    return yaml(text.replace("$NS", namespace).replace("$I", Integer.toString(index)));
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String write(JsonObject object) {
    String kind = object.string("kind", "");
    String collection = cluster.collection(namespace, object);
    JsonObject metadata = object.ensureObject("metadata");
    String path = collection + "/" + metadata.get("name");
    if (random.nextInt(5) == 0 && !kind.equals("Event")) {
      metadata.put("finalizers", JsonArray.of(FINALIZER));
    }
    if (random.nextInt(4) == 0) {
      JsonObject owner = owners.get(random.nextInt(owners.size()));
      JsonObject reference =
          JsonObject.of("apiVersion", owner.get("apiVersion"), "kind", owner.get("kind"))
              .put("name", owner.at("metadata", "name"))
              .put("uid", owner.at("metadata", "uid"));
      metadata.put("ownerReferences", JsonArray.of(reference));
    }
    boolean isDefault = !metadata.string("name", "").matches(".*-\\d");
    if (random.nextBoolean() || isDefault) {
      api.apply(collection, object);
    } else {
      api.create(collection + "?fieldManager=creator", object);
    }
    if (kind.equals("Database")) {
      api.merge(path + "/status", JsonObject.of("status", object.get("status")));
      api.merge(path, yaml("{spec: {isEdited: true}}"));
    }
    if (random.nextBoolean()) {
      api.merge(path + "?fieldManager=editor", yaml("{metadata: {labels: {added: later}}}"));
    }
    if (List.of("ConfigMap", "Secret", "Deployment", "Database").contains(kind)) {
      owners.add(api.get(path));
    }
    return kind;
  }

  /**
   * Gives the first Deployment a second revision, and lets the Jobs finished-* run to their end.
   */
  private void finishJobs() throws InterruptedException {
    String apps = "/apis/apps/v1/namespaces/" + namespace;
    FederationCluster.await(
        "the first revision",
        () -> api.get(apps + "/deployments/web-0").at("status", "observedGeneration") != null);
    api.merge(
        apps + "/deployments/web-0",
        yaml("{spec: {template: {metadata: {annotations: {revision: second}}}}}"));
    String pods = ClusterApi.in(namespace, "pods");
    String jobs = "/apis/batch/v1/namespaces/" + namespace + "/jobs";
    for (JsonObject job :
        api.list(jobs, "", job -> NamespaceReader.name(job).startsWith("finished"))) {
      String name = NamespaceReader.name(job);
      JsonObject status = yaml("{status: {phase: %s}}".formatted(pick("Succeeded", "Failed")));
      FederationCluster.await(
          "the end of Job " + name,
          () -> {
            api.list(pods, "", pod -> name.equals(pod.at("metadata", "labels", "job-name")))
                .forEach(
                    pod -> api.merge(pods + "/" + NamespaceReader.name(pod) + "/status", status));
            return NamespaceReader.isFinished(api.get(jobs + "/" + name));
          });
    }
  }
}
