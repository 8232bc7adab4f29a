package kontiki.integration.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.logs.ScriptedKubelet;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpExchange;
import org.jspecify.annotations.Nullable;

/**
 * An API server with the objects of {@code ctl/objects.yaml}. It has no controllers, so only the
 * commands change it. Its kubelet responds to a log request with that request's parameters.
 */
final class ComparedCluster implements AutoCloseable {
  static final Path RESOURCES = Path.of("src/test/resources/ctl").toAbsolutePath();

  private static final String EDITOR_FLAG = "--editor=";
  private static final String FIRST_NODE = "/api/v1/nodes/kn1";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Set<String> SYSTEM_NAMESPACES =
      Set.of("default", "kube-system", "kube-public", "kube-node-lease");
  private static final String CRD =
      """
      {'metadata':{'name':'notes.example.com'},'spec':{'group':'example.com','scope':'Namespaced',
       'names':{'kind':'Note','plural':'notes'},'versions':[{'name':'v1','served':true,'storage':true,
       'schema':{'openAPIV3Schema':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}]}}
      """;

  /**
   * What a command did.
   *
   * @param objects the objects afterwards, by path
   * @param canonicalObjects the same objects, without what differs between equal clusters
   * @param streams the exec requests that reached the kubelet
   */
  record Outcome(
      int code,
      String out,
      String err,
      Map<String, JsonObject> objects,
      List<String> canonicalObjects,
      Set<String> streams) {}

  private final MemoryStorage storage = new MemoryStorage();
  private final Set<String> streams = new ConcurrentSkipListSet<>();
  private final List<JsonObject> initial;
  private final Path directory;
  private final TestApiServer server;
  private final ScriptedKubelet kubelet;
  private final TestClient admin;
  private final Path kubeconfig;
  private Map<String, JsonObject> objects = Map.of();
  private long objectsRevision = -1;
  private Map<String, String> canonicalByVersion = Map.of();

  /** The UID and resource version of each initial object, as the last reset left them. */
  private final Map<String, String> initialVersions = new HashMap<>();

  ComparedCluster(Path directory, PkiDirectory pki) throws Exception {
    this.directory = Files.createDirectories(directory);
    initial = ManifestReader.read(List.of(RESOURCES.resolve("objects.yaml").toString()), false);
    server = TestApiServer.start(directory, pki, storage);
    admin = new TestClient(server);
    kubelet = new ScriptedKubelet(pki);
    kubelet.handles(this::echo);
    String crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    admin.post(crds, CRD).ok();
    admin.await(crds, event -> event.toString().contains("Established"));
    kubeconfig =
        Files.writeString(
            directory.resolve("kubeconfig"),
            """
            current-context: test
            contexts: [{name: test, context: {cluster: c, user: u, namespace: shop}}]
            clusters: [{name: c, cluster: {server: '%s', certificate-authority: '%s'}}]
            users: [{name: u, user: {client-certificate: '%s', client-key: '%s'}}]
            """
                .formatted(
                    server.url(),
                    pki.caCertificate(CertificateSet.API_SERVER),
                    pki.certificate(CertificateSet.API_SERVER, "admin"),
                    pki.key(CertificateSet.API_SERVER, "admin")));
    reset();
  }

  private void echo(HttpExchange exchange) {
    Map<String, List<String>> query = new TreeMap<>(exchange.query());
    query.values().removeIf(List.of("false")::equals);
    String request = exchange.path() + query;
    if (request.startsWith("/exec")) {
      streams.add(request);
    }
    exchange.respond(request.startsWith("/containerLogs") ? 200 : 404, request + "\n");
  }

  /**
   * Runs a command that creates a pod. Its container prints a line when it starts, and another when
   * it exits with 3, which is just before the attach request arrives.
   */
  Outcome withShortContainer(String pod, Callable<Outcome> command) throws Exception {
    String path = "/api/v1/namespaces/shop/pods/" + pod;
    String status =
        "{'status':{'phase':'%s','conditions':[{'type':'Ready','status':'True'}],'containerStatuses':[{'name':'"
            + pod
            + "','state':{%s}}]}}";
    AtomicReference<String> log = new AtomicReference<>("first\n");
    kubelet.handles(exchange -> {
      if (exchange.path().startsWith("/containerLogs")) {
        exchange.respond(200, log.get());
      } else {
        log.set("first\nlast\n");
        admin
            .patch(
                path + "/status",
                "merge-patch",
                status.formatted("Failed", "'terminated':{'exitCode':3}"))
            .ok();
        exchange.respond(404, "container not found");
      }
    });
    FutureTask<Outcome> outcome = new FutureTask<>(command);
    Thread.startVirtualThread(outcome);
    try {
      await().atMost(TIMEOUT).until(() -> admin.get(path).code() == 200);
      admin
          .post(
              path + "/binding",
              "{'metadata':{'name':'%s'},'target':{'name':'kn1'}}".formatted(pod))
          .ok();
      admin
          .patch(path + "/status", "merge-patch", status.formatted("Running", "'running':{}"))
          .ok();
      return outcome.get();
    } finally {
      kubelet.handles(this::echo);
    }
  }

  /**
   * A log search would otherwise wait for this node. Its pods go too, because kubectl reads logs in
   * a random order until one fails. The next reset restores them.
   */
  void removeNodeWithoutKubelet() throws Exception {
    String pods = "/api/v1/namespaces/shop/pods?fieldSelector=spec.nodeName%3Dkn2";
    admin.delete(pods + "&gracePeriodSeconds=0").ok();
    assertThat(admin.delete("/api/v1/nodes/kn2").code()).isIn(200, 404);
  }

  /** Adds a PodDisruptionBudget that allows no eviction in the default namespace, until closed. */
  AutoCloseable blockEvictions() throws Exception {
    String budgets = "/apis/policy/v1/namespaces/shop/poddisruptionbudgets";
    admin
        .post(budgets, "{'metadata':{'name':'all'},'spec':{'selector':{},'maxUnavailable':0}}")
        .ok();
    admin
        .patch(
            budgets + "/all/status",
            "merge-patch",
            "{'status':{'observedGeneration':1,'desiredHealthy':1}}")
        .ok();
    return () -> admin.delete(budgets + "/all").ok();
  }

  Outcome ctl(List<String> arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of("ctl", "--kubeconfig=" + kubeconfig));
    all.addAll(arguments);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try (PrintWriter writer = new PrintWriter(out, true, UTF_8)) {
      int code =
          assertTimeoutPreemptively(
              TIMEOUT,
              () -> Main.run(writer, new PrintWriter(err, true), all.toArray(String[]::new)),
              "ctl " + arguments);
      writer.flush();
      Matcher kept = Pattern.compile("Your changes are in (.*)").matcher(err.toString());
      if (kept.find()) {
        Files.move(Path.of(kept.group(1)), unsavedEdit(), StandardCopyOption.REPLACE_EXISTING);
      }
      return outcome(code, out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(original);
    }
  }

  /** Returns the file that the last failed {@code ctl edit} has left. */
  Path unsavedEdit() {
    return directory.resolve("unsaved.yaml");
  }

  /** Passes ctl's {@code --editor=COMMAND} in the environment. */
  Outcome kubectl(List<String> given) throws Exception {
    List<String> arguments = new ArrayList<>(given);
    for (int at = arguments.indexOf("--editor"); at >= 0; at = arguments.indexOf("--editor")) {
      arguments.set(at, EDITOR_FLAG + arguments.remove(at + 1));
    }
    // Passes the arguments in a file, because the JVM would encode them in the host's locale.
    Path script = directory.resolve("kubectl.sh");
    Files.writeString(
        script,
        arguments.stream()
            .filter(argument -> !argument.startsWith(EDITOR_FLAG))
            .map(argument -> " '" + argument.replace("'", "'\\''") + "'")
            .collect(Collectors.joining("", "exec \"$1\"", " </dev/null >out 2>err")));
    ProcessBuilder builder =
        new ProcessBuilder("sh", script.toString(), KubectlRunner.all().getLast().toString())
            .directory(directory.toFile());
    builder.environment().put("KUBECONFIG", kubeconfig.toString());
    builder.environment().put("TMPDIR", directory.toString());
    arguments.stream()
        .filter(argument -> argument.startsWith(EDITOR_FLAG))
        .forEach(
            flag -> builder.environment().put("KUBE_EDITOR", flag.substring(EDITOR_FLAG.length())));
    // Makes kubectl start faster.
    builder.environment().put("GOGC", "off");
    builder.environment().put("GOMAXPROCS", "1");
    builder.environment().put("HOME", directory.toString());
    Process process = builder.start();
    if (!process.waitFor(TIMEOUT)) {
      process.destroyForcibly();
      throw new AssertionError("kubectl timed out: " + arguments);
    }
    return outcome(
        process.exitValue(),
        Files.readString(directory.resolve("out")),
        Files.readString(directory.resolve("err")));
  }

  private Outcome outcome(int code, String out, String err) throws Exception {
    Set<String> opened = Set.copyOf(streams);
    streams.clear();
    Map<String, String> canonical = new LinkedHashMap<>();
    for (JsonObject object : objects().values()) {
      String known = canonicalByVersion.get(version(object));
      canonical.put(
          version(object), known != null ? known : OutcomeComparison.canonical(object, false));
    }
    canonicalByVersion = canonical;
    return new Outcome(code, out, err, objects(), List.copyOf(canonical.values()), opened);
  }

  private static String version(JsonObject object) {
    return object.stringAt("metadata", "uid")
        + "@"
        + object.stringAt("metadata", "resourceVersion");
  }

  /** Returns the objects of every kind that a command line can name, by path. */
  Map<String, JsonObject> objects() throws Exception {
    long revision = storage.currentRevision();
    if (revision == objectsRevision) {
      return objects;
    }
    objects = new TreeMap<>();
    objectsRevision = revision;
    for (String collection : initial.stream().map(kind -> path(kind, null)).distinct().toList()) {
      JsonObject list = admin.get(collection).ok();
      for (JsonObject item : list.objects("items")) {
        item.put("apiVersion", list.get("apiVersion"))
            .put("kind", list.string("kind", "").replace("List", ""));
        String namespace = item.stringAt("metadata", "namespace");
        String name = ManifestReader.name(item);
        if (!SYSTEM_NAMESPACES.contains(namespace == null ? name : namespace)) {
          objects.put(path(item, namespace) + "/" + name, item);
        }
      }
    }
    return objects;
  }

  /** Restores the initial objects, and removes all others. */
  void reset() throws Exception {
    Map<String, JsonObject> kept = unchangedObjects();
    List<String> paths = new ArrayList<>(objects().keySet());
    paths.removeAll(kept.keySet());
    paths.sort(Comparator.comparing(path -> path.matches("/api/v1/namespaces/[^/]+")));
    for (String path : paths) {
      JsonObject left = admin.delete(path + "?gracePeriodSeconds=0").body();
      if (left.listAt("spec", "finalizers") != null) {
        admin.put(path + "/finalize", left.put("spec", new JsonObject())).ok();
      } else if (left.listAt("metadata", "finalizers") != null) {
        admin.patch(path, "merge-patch", "{'metadata':{'finalizers':null}}").ok();
      }
    }
    if (!kept.containsKey(FIRST_NODE)) {
      kubelet.register(admin, "kn1");
      initialVersions.put(FIRST_NODE, version(admin.get(FIRST_NODE).ok()));
    }
    String ownerUid = "";
    for (JsonObject manifest : initial) {
      String collection = path(manifest, manifest.object("metadata").string("namespace", "shop"));
      String path = collection + "/" + ManifestReader.name(manifest);
      JsonObject object =
          kept.containsKey(path) ? kept.get(path) : create(collection, manifest, ownerUid);
      initialVersions.put(path, version(object));
      ownerUid = owners(manifest).isEmpty() ? object.stringAt("metadata", "uid") : ownerUid;
    }
  }

  /** Returns the initial objects that are unchanged, as are their namespaces and owners. */
  private Map<String, JsonObject> unchangedObjects() throws Exception {
    Map<String, JsonObject> unchanged = new HashMap<>(objects());
    unchanged
        .entrySet()
        .removeIf(one -> !version(one.getValue()).equals(initialVersions.get(one.getKey())));
    unchanged
        .values()
        .removeIf(object -> {
          String namespace = object.stringAt("metadata", "namespace");
          return namespace != null && !unchanged.containsKey("/api/v1/namespaces/" + namespace);
        });
    List<String> uids =
        unchanged.values().stream().map(object -> object.stringAt("metadata", "uid")).toList();
    unchanged
        .values()
        .removeIf(object ->
            !owners(object).stream().allMatch(owner -> uids.contains(owner.string("uid"))));
    return unchanged;
  }

  private JsonObject create(String collection, JsonObject manifest, String ownerUid)
      throws Exception {
    JsonObject object = manifest.deepCopy();
    owners(object).forEach(owner -> owner.put("uid", ownerUid));
    JsonObject created = admin.send("POST", collection, "application/json", object.toString()).ok();
    String status = collection + "/" + ManifestReader.name(object) + "/status";
    return object.has("status")
        ? admin.put(status, created.put("status", object.get("status"))).ok()
        : created;
  }

  private static List<JsonObject> owners(JsonObject object) {
    return object.object("metadata").objects("ownerReferences");
  }

  private static String path(JsonObject object, @Nullable String namespace) {
    String version = object.string("apiVersion", "");
    String kind = object.string("kind", "").toLowerCase(Locale.ROOT);
    boolean scoped =
        namespace != null && !kind.matches("namespace|storageclass|node|certificatesigningrequest");
    return (version.contains("/") ? "/apis/" : "/api/")
        + version
        + (scoped ? "/namespaces/" + namespace + "/" : "/")
        + kind
        + (kind.endsWith("s") ? "es" : "s");
  }

  @Override
  public void close() {
    admin.close();
    server.close();
    kubelet.close();
  }
}
