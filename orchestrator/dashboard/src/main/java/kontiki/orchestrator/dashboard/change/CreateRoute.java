package kontiki.orchestrator.dashboard.change;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.client.SecretOutputRedactor;
import kontiki.orchestrator.cli.manifest.ManifestParser;
import kontiki.orchestrator.cli.manifest.ManifestParser.Manifest;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.dashboard.change.DataLossChecker.DataLoss;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.cluster.ServedResources;
import kontiki.orchestrator.dashboard.cluster.Target;
import org.jspecify.annotations.Nullable;

/**
 * The route {@code create}: creates the objects of a text in their order. Each fails alone, and no
 * existing object is changed. Thread-safe.
 */
public record CreateRoute(ClusterAccess cluster) {
  private static final int MAX_DIFF_CHARACTERS = 512 << 10;

  /** The outcome for each object, and the equivalent command. */
  public record CreateResult(List<NewObject> objects, String command) {}

  /**
   * One object of the text.
   *
   * @param unchecked whether there was no dry run, because the text also creates its namespace
   */
  record NewObject(
      Ref ref,
      int line,
      List<FieldChange> fields,
      @Nullable String error,
      boolean unchecked,
      @Nullable DataLoss dataLoss) {}

  /** Takes a CreateRequest of api.d.ts. */
  public CreateResult run(JsonObject request) {
    if (!(request.get("dryRun") instanceof Boolean dryRun)) {
      throw new IllegalArgumentException("dryRun must be true or false");
    }
    String selected = Target.checkNamespace(request.string("namespace", ""));
    String namespace = selected.isEmpty() ? "default" : selected;
    List<Manifest> manifests = ManifestParser.parse(request.string("yaml", ""));
    if (manifests.isEmpty()) {
      throw new IllegalArgumentException("the text has no object: type or paste a manifest");
    }
    Batch batch = new Batch(namespace, dryRun, MAX_DIFF_CHARACTERS / manifests.size());
    manifests.forEach(batch::add);
    // kubectl rejects an object whose namespace differs from that of -n.
    boolean oneNamespace =
        batch.results.stream()
            .allMatch(one -> List.of("", namespace).contains(one.ref().namespace()));
    return new CreateResult(
        batch.results,
        EquivalentCommand.of(
            List.of("kontiki", "ctl", "create", "-f", "FILE"),
            oneNamespace ? namespace : "",
            cluster.config().currentContext()));
  }

  private final class Batch {
    /** Not the cached resources, which can lack a CRD that the user has just created. */
    private final ResourceDiscovery discovery = ResourceDiscovery.of(cluster.api());

    private final List<NewObject> results = new ArrayList<>();
    private final String defaultNamespace;
    private final boolean dryRun;
    private final DiffFormat format;
    private boolean unreachable;

    Batch(String defaultNamespace, boolean dryRun, int maxDiffCharacters) {
      this.defaultNamespace = defaultNamespace;
      this.dryRun = dryRun;
      this.format = new DiffFormat(false, maxDiffCharacters);
    }

    void add(Manifest manifest) {
      JsonObject object = manifest.object();
      int line = manifest.position().line();
      String own = object.stringOrEmpty("metadata", "namespace");
      Ref ref = new Ref("", object.string("kind", ""), own, ManifestReader.name(object));
      String error;
      try {
        Resource resource = discovery.kind(object.string("apiVersion", ""), ref.kind());
        String namespace = own.isEmpty() ? defaultNamespace : Target.checkNamespace(own);
        ref =
            new Ref(
                ServedResources.id(resource),
                ref.kind(),
                resource.namespaced() ? namespace : "",
                ref.name());
        results.add(create(resource, ref, object, line));
        return;
      } catch (IllegalArgumentException e) {
        error = e.getMessage();
      } catch (ApiException e) {
        unreachable = e.code() == 0;
        error = SecretOutputRedactor.redactError(e, object).getMessage();
      }
      results.add(new NewObject(ref, line, List.of(), String.valueOf(error), false, null));
    }

    private NewObject create(Resource resource, Ref ref, JsonObject object, int line) {
      require(!unreachable, "not sent, because the API server does not respond");
      require(
          resource.verbs().contains("list"),
          "the server does not store this kind: use kontiki ctl create");
      require(
          ref.name().isEmpty() || !hasCreated(ref),
          "the text has this object twice: remove or rename one");
      require(
          !SecretOutputRedactor.hasMaskedValue(object),
          "the object has masked Secret values (***): replace them with the real ones");
      // The YAML of an existing object has this field, which a new one must not have.
      object.objectOrEmpty("metadata").remove("resourceVersion");
      if (dryRun && hasCreated(new Ref("namespaces", "Namespace", "", ref.namespace()))) {
        return new NewObject(ref, line, format.between(null, object), null, true, null);
      }
      String path =
          resource.path(ref.namespace()) + ObjectWriter.query(dryRun) + "&fieldValidation=Strict";
      JsonObject created = cluster.api().send("POST", path, CtlApiConnection.JSON, object);
      Target target = new Target(resource, ref.namespace(), ManifestReader.name(created));
      DataLoss loss = dryRun ? DataLossChecker.check(cluster, target, null, created) : null;
      return new NewObject(target.ref(), line, format.between(null, created), null, false, loss);
    }

    private boolean hasCreated(Ref ref) {
      return results.stream().anyMatch(one -> one.error() == null && one.ref().equals(ref));
    }
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
