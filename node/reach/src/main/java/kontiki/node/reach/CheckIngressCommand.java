package kontiki.node.reach;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kontiki.node.gateway.IngressMigrationCheck;
import kontiki.node.gateway.IngressMigrationCheck.Finding;
import kontiki.node.gateway.IngressMigrationCheck.Verdict;
import kontiki.node.gateway.RouteObjectSource;
import kontiki.node.gateway.objects.ClusterInternalDestinations;
import kontiki.node.gateway.objects.NginxConfigMaps;
import kontiki.node.reach.IngressFiles.Located;
import kontiki.orchestrator.cli.CtlConnectionOptions;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kontiki ctl check-ingress}. It only reads, and works on any Kubernetes cluster. */
@Command(
    name = "check-ingress",
    mixinStandardHelpOptions = true,
    description =
        "Say what would differ if the gateway replaced ingress-nginx, for the Ingresses of a"
            + " cluster, or for manifests and chart values. Changes nothing.",
    footer = {
      "",
      "Checks all namespaces, unless -n is given. With -f, it needs no cluster, and -n is the",
      "namespace of objects that have none.",
      "Exits with 3 if anything differs or is blocked, and otherwise with 4 if something could",
      "not be checked.",
      "",
      "Examples:",
      "  kontiki ctl check-ingress --context old-cluster",
      "  kontiki ctl check-ingress -R -f manifests -f values.yaml",
      "  helm template shop ./chart | kontiki ctl check-ingress -f - -o json"
    })
public final class CheckIngressCommand implements Callable<Integer> {
  private static final String CONFIG_MAP = "the ConfigMap of ingress-nginx";

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private CtlConnectionOptions cluster = new CtlConnectionOptions();

  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      description = "A file, a directory, or - for standard input.")
  private List<String> files = List.of();

  @Option(
      names = {"-R", "--recursive"},
      description = "Read the subdirectories of -f too.")
  private boolean recursive;

  @Option(
      names = "--cluster-domain",
      paramLabel = "DOMAIN",
      description = "The DNS domain of Services (default: cluster.local).")
  private String clusterDomain = ClusterInternalDestinations.DEFAULT_DOMAIN;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  private final List<ObjectFindings> results = new ArrayList<>();
  private boolean hasNginxIngress;

  @Override
  public Integer call() throws IOException {
    if (output != null && !output.equals("json")) {
      throw new ParameterException(spec.commandLine(), "--output must be json: " + output);
    }
    if (files.isEmpty()) {
      checkCluster();
    } else {
      checkFiles();
    }
    if (output == null) {
      print();
    } else {
      spec.commandLine().getOut().println(Json.text(Map.of("items", results)));
    }
    return switch (results.stream()
        .map(ObjectFindings::verdict)
        .max(Comparator.naturalOrder())
        .orElse(Verdict.SAME)) {
      case SKIPPED, SAME -> 0;
      case DIFFERS, BLOCKED -> 3;
      case UNKNOWN -> 4;
    };
  }

  private void checkFiles() throws IOException {
    IngressFiles read = new IngressFiles(cluster.explicitNamespace().orElse("default"));
    for (String file : files) {
      read.read(file, recursive);
    }
    if (read.ingresses.isEmpty() && read.failures.isEmpty()) {
      throw new IOException(
          "found no Ingress and no annotation of ingress-nginx in %s. For subdirectories, add -R"
              .formatted(String.join(", ", files)));
    }
    check(read.ingresses, read, "");
    read.configMaps.forEach(this::checkSettings);
    results.addAll(read.failures);
  }

  private void checkCluster() throws IOException {
    try (ApiClient api = ApiClient.connect(cluster.load())) {
      // Ingresses of all namespaces compete for hosts.
      List<Ingress> all = api.resource(Ingress.class).listAll(ListOptions.ALL).items();
      ClusterObjects objects = new ClusterObjects(api);
      check(
          all.stream().map(CheckIngressCommand::located).toList(),
          objects,
          cluster.explicitNamespace().orElse(""));
      objects.configMaps.orElse(List.of()).forEach(map -> checkSettings(located(map)));
      if (hasNginxIngress && objects.configMaps.filter(List::isEmpty).isPresent()) {
        results.add(
            new ObjectFindings(
                "",
                CONFIG_MAP,
                List.of(
                    new Finding(
                        Verdict.UNKNOWN,
                        "No ConfigMap has the label app.kubernetes.io/name=ingress-nginx, so global"
                            + " restrictions were not checked"))));
      }
    }
  }

  private static <T extends HasMetadata> Located<T> located(T object) {
    return new Located<>("", object.getKind() + " " + Store.key(object), object);
  }

  private void check(List<Located<Ingress>> all, RouteObjectSource source, String onlyNamespace) {
    IngressMigrationCheck check =
        new IngressMigrationCheck(
            all.stream().map(Located::object).toList(), source, clusterDomain);
    hasNginxIngress = check.hasNginxIngress();
    for (Located<Ingress> one : all) {
      if (onlyNamespace.isEmpty()
          || onlyNamespace.equals(one.object().getMetadata().getNamespace())) {
        results.add(new ObjectFindings(one.file(), one.name(), check.findings(one.object())));
      }
    }
  }

  private void checkSettings(Located<ConfigMap> map) {
    IngressMigrationCheck.globalSettings(map.object())
        .ifPresent(
            finding -> results.add(new ObjectFindings(map.file(), map.name(), List.of(finding))));
  }

  /** Records a failure as a result, because the translation would blame an Ingress for it. */
  private <T> Optional<T> ifReadable(String what, Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (ApiException e) {
      results.add(
          new ObjectFindings(
              "",
              what,
              List.of(new Finding(Verdict.UNKNOWN, "Cannot be read: " + e.getMessage()))));
      return Optional.empty();
    }
  }

  /** Lists each kind once, but gets only those Secrets that Ingresses name. */
  private final class ClusterObjects implements RouteObjectSource {
    private final ApiClient api;
    private final Optional<Map<String, List<Service>>> services;
    private final Optional<List<ConfigMap>> configMaps;

    ClusterObjects(ApiClient api) {
      this.api = api;
      configMaps =
          ifReadable(
              CONFIG_MAP,
              () -> api.resource(ConfigMap.class).listAll(NginxConfigMaps.SELECTOR).items());
      services =
          list(ResourceRef.of(Service.class), Service.class, "")
              .map(all -> all.stream().collect(Collectors.groupingBy(Store::key)));
    }

    @Override
    public <T extends HasMetadata> Optional<List<T>> list(
        ResourceRef resource, Class<T> type, String namespace) {
      return type == ConfigMap.class
          ? configMaps.map(all -> all.stream().map(type::cast).toList())
          : ifReadable(
              resource.plural(), () -> api.resource(type).listAll(ListOptions.ALL).items());
    }

    @Override
    public <T extends HasMetadata> Optional<List<T>> get(Class<T> type, String key) {
      return type == Service.class
          ? services.map(all -> all.getOrDefault(key, List.of()).stream().map(type::cast).toList())
          : ifReadable(
              type.getSimpleName() + " " + key,
              () ->
                  api
                      .resource(type)
                      .inNamespace(Store.namespaceOf(key))
                      .find(Store.nameOf(key))
                      .stream()
                      .toList());
    }
  }

  private void print() {
    PrintWriter out = spec.commandLine().getOut();
    Map<Verdict, Integer> counts = new TreeMap<>();
    for (ObjectFindings result : results) {
      counts.merge(result.verdict(), 1, Integer::sum);
      String file = result.file().isEmpty() ? "" : result.file() + ": ";
      out.printf("%-8s %s%n", result.verdict(), printable(file + result.object()));
      result
          .findings()
          .forEach(finding -> out.printf("%-8s %s%n", "", printable(finding.message())));
    }
    out.println(
        results.isEmpty()
            ? "No Ingresses found."
            : counts.entrySet().stream()
                .map(count ->
                    count.getKey().name().toLowerCase(Locale.ROOT) + ": " + count.getValue())
                .collect(Collectors.joining(", ", System.lineSeparator(), "")));
    out.println(
        "For all Ingresses: the gateway adds no Strict-Transport-Security or X-Request-ID header."
            + " The flags of ingress-nginx were not checked"
            + (files.isEmpty() ? "." : ", and its ConfigMap only if it is in the files."));
  }

  private static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", " ");
  }
}
