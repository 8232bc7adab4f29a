package kontiki.node.reach;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.IngressBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.gateway.IngressMigrationCheck.Finding;
import kontiki.node.gateway.IngressMigrationCheck.Verdict;
import kontiki.node.gateway.RouteObjectSource;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ContainerNode;

/**
 * The Ingresses and related objects in files. In other documents, such as chart values, each map
 * with an annotation of ingress-nginx counts as an Ingress with one host. A file or object that
 * cannot be read fails alone. Not thread-safe.
 */
final class IngressFiles implements RouteObjectSource {
  private static final String PREFIX = "nginx.ingress.kubernetes.io/";

  /** Helm's templates, and the variables of Flux and envsubst. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{|\\$\\{[A-Z]");

  /** Other Services are assumed to exist anyway. */
  private static final Pattern SPECIAL_SERVICE = Pattern.compile("ExternalName|allowed-namespaces");

  private static final JsonLimits LIMITS = new JsonLimits(100, 4L << 20, 1_000_000);

  /** An object, and how to name it to the user. */
  record Located<T>(String file, String name, T object) {}

  final List<Located<Ingress>> ingresses = new ArrayList<>();
  final List<Located<ConfigMap>> configMaps = new ArrayList<>();
  final List<ObjectFindings> failures = new ArrayList<>();

  private final Map<String, Service> services = new HashMap<>();
  private final List<IngressClass> classes = new ArrayList<>();
  private final String defaultNamespace;

  IngressFiles(String defaultNamespace) {
    this.defaultNamespace = defaultNamespace;
  }

  /** Reads a file, a directory, or {@code -}. Throws if it does not exist. */
  void read(String name, boolean recursive) throws IOException {
    if (name.equals("-")) {
      readFile(name, false);
      return;
    }
    if (name.isEmpty() || !Files.exists(Path.of(name))) {
      throw new IOException("the path \"" + name + "\" does not exist");
    }
    for (Path file : ManifestReader.filesOf(Path.of(name), recursive)) {
      readFile(file.toString(), Files.isDirectory(Path.of(name)));
    }
  }

  private void readFile(String file, boolean isInDirectory) {
    try {
      if (!isInDirectory
          || ManifestReader.text(file)
              .toLowerCase(Locale.ROOT)
              .matches("(?s).*(ingress|externalname|allowed-namespaces).*")) {
        ManifestReader.read(List.of(file), false).forEach(document -> add(file, document));
      }
    } catch (IOException e) {
      fail(file, "", Verdict.UNKNOWN, e.getMessage() + ". If it is a template, render it first");
    }
  }

  private void fail(String file, String name, Verdict verdict, String message) {
    failures.add(new ObjectFindings(file, name, List.of(new Finding(verdict, message))));
  }

  private void add(String file, JsonObject document) {
    String kind = document.string("kind", "");
    String namespace = document.stringOrEmpty("metadata", "namespace");
    namespace = namespace.isEmpty() ? defaultNamespace : namespace;
    String name = kind + " " + Store.key(namespace, ManifestReader.name(document));
    try {
      if (kind.equals("Ingress") && document.object("spec") != null) {
        addIngress(file, name, document, namespace);
      } else if (kind.equals("IngressClass")) {
        classes.add(typed(document, "", IngressClass.class));
      } else if (kind.equals("Service") && SPECIAL_SERVICE.matcher(document.toString()).find()) {
        Service service = typed(document, namespace, Service.class);
        services.put(Store.key(service), service);
      } else if (kind.equals("ConfigMap")
          && document.objectOrEmpty("metadata", "labels").toString().contains("ingress-nginx")) {
        configMaps.add(new Located<>(file, name, typed(document, namespace, ConfigMap.class)));
      } else {
        addValues(file, kind.isEmpty() ? "values " : name + " ", document, namespace);
      }
    } catch (IllegalArgumentException e) {
      fail(file, name, Verdict.UNKNOWN, "It cannot be read: " + e.getMessage());
    }
  }

  private static <T> T typed(JsonObject document, String namespace, Class<T> type) {
    document
        .ensureObject("metadata")
        .put("namespace", namespace)
        .put("name", ManifestReader.name(document));
    JsonNode tree = Json.tree(document.toString().getBytes(StandardCharsets.UTF_8));
    removeNulls(tree);
    return Json.read(Json.write(tree), type);
  }

  private static void removeNulls(JsonNode node) {
    if (node instanceof ContainerNode<?> container) {
      container.removeNulls();
      container.forEach(IngressFiles::removeNulls);
    }
  }

  private void addIngress(String file, String name, JsonObject document, String namespace) {
    if (document.string("apiVersion", "").equals("networking.k8s.io/v1")) {
      JsonObject annotations = document.objectOrEmpty("metadata", "annotations");
      Ingress ingress = typed(document, namespace, Ingress.class);
      if (ingress.getSpec().getRules().stream()
          .flatMap(rule -> Stream.ofNullable(rule.getHttp()))
          .flatMap(http -> http.getPaths().stream())
          .anyMatch(path -> path.getBackend() == null)) {
        throw new IllegalArgumentException("a path has no backend");
      }
      addChecked(file, name, ingress, annotations);
    } else {
      fail(file, name, Verdict.BLOCKED, "Convert it to the apiVersion networking.k8s.io/v1");
    }
  }

  private void addChecked(String file, String name, Ingress ingress, JsonObject annotations) {
    Map<String, String> texts = new HashMap<>();
    annotations.forEach((key, value) -> {
      if (value != null) {
        texts.put(key, value.toString());
      }
    });
    Optional<String> unrendered =
        texts.keySet().stream()
            .filter(key -> key.startsWith(PREFIX) && PLACEHOLDER.matcher(texts.get(key)).find())
            .sorted()
            .findFirst();
    if (unrendered.isPresent()) {
      fail(
          file,
          name,
          Verdict.UNKNOWN,
          unrendered.get() + " has a placeholder. Render the file first");
      return;
    }
    ingress.getMetadata().setAnnotations(texts);
    // Files may repeat a name. If they have no creation times, their order decides.
    ingress.getMetadata().setName("%09d".formatted(ingresses.size()));
    ingresses.add(new Located<>(file, name, ingress));
  }

  private void addValues(String file, String path, @Nullable Object value, String namespace) {
    if (value instanceof JsonObject map) {
      if (map.keys().stream().anyMatch(key -> key.startsWith(PREFIX))) {
        addChecked(file, path.strip(), sample(namespace), map);
        if (map.keys().contains(PREFIX + "use-regex")
            || map.keys().contains(PREFIX + "rewrite-target")) {
          fail(
              file,
              path.strip() + " (paths)",
              Verdict.UNKNOWN,
              "They are regular expressions, which only the rendered chart has. Render it first");
        }
      } else {
        map.forEach((key, child) -> addValues(file, path + "." + key, child, namespace));
      }
    } else if (value instanceof JsonArray list) {
      for (int i = 0; i < list.size(); i++) {
        addValues(file, path + "[" + i + "]", list.get(i), namespace);
      }
    } else if (value instanceof String text && text.contains(PREFIX)) {
      // Argo CD and Flux also keep values as text.
      try {
        Yaml.parseAll(text.getBytes(StandardCharsets.UTF_8), LIMITS).stream()
            .filter(document -> !(document instanceof String))
            .forEach(document -> addValues(file, path, document, namespace));
      } catch (TreeSyntaxException e) {
        fail(file, path, Verdict.UNKNOWN, "It is not YAML: " + e.getMessage());
      }
    }
  }

  private Ingress sample(String namespace) {
    return new IngressBuilder()
        .withNewMetadata()
        .withNamespace(namespace)
        .endMetadata()
        .withNewSpec()
        .withIngressClassName("nginx")
        .addNewRule()
        .withHost("host-" + ingresses.size() + ".invalid")
        .endRule()
        .endSpec()
        .build();
  }

  @Override
  public <T extends HasMetadata> Optional<List<T>> list(
      ResourceRef resource, Class<T> type, String namespace) {
    return Optional.of(
        Stream.concat(classes.stream(), configMaps.stream().map(Located::object))
            .filter(type::isInstance)
            .map(type::cast)
            .toList());
  }

  /** An object that is not in the files may still exist. */
  @Override
  public <T extends HasMetadata> Optional<List<T>> get(Class<T> type, String key) {
    return Optional.ofNullable(services.get(key))
        .filter(type::isInstance)
        .map(service -> List.of(type.cast(service)));
  }
}
