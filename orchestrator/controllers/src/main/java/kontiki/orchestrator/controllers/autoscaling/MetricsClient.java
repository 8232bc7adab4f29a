package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricIdentifier;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricSpec;
import io.fabric8.kubernetes.api.model.autoscaling.v2.ObjectMetricSource;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Reads metrics from the Kubernetes metrics APIs: {@code metrics.k8s.io}, {@code
 * custom.metrics.k8s.io} and {@code external.metrics.k8s.io}. Thread-safe.
 */
final class MetricsClient {
  private static final List<String> RESOURCES = List.of("Resource", "ContainerResource");
  private static final String CUSTOM = "/apis/custom.metrics.k8s.io";

  /** An HPA with more metrics gets no readings, since each costs one request per sync period. */
  static final int MAX_METRICS = 100;

  private final ApiClient client;
  private final RestMapper restMapper;

  MetricsClient(ApiClient client, RestMapper restMapper) {
    this.client = client;
    this.restMapper = restMapper;
  }

  /** Reads all metrics of an HPA, in order. The label selector matches the workload's pods. */
  List<MetricReading> read(List<MetricSpec> metrics, String namespace, String selector) {
    if (metrics.size() > MAX_METRICS) {
      return Collections.nCopies(
          metrics.size(),
          new MetricReading.Failed("an autoscaler can have at most " + MAX_METRICS + " metrics"));
    }
    boolean resources = metrics.stream().anyMatch(each -> RESOURCES.contains(each.getType()));
    // One response covers all resources of all containers.
    PodMetricsResponse usages =
        resources ? usages(namespace, selector) : PodMetricsResponse.failed("");
    return metrics.stream()
        .map(metric ->
            switch (metric.getType()) {
              case "Resource", "ContainerResource" -> usages.of(metric);
              case "Pods" ->
                  fetch("custom", () -> pods(metric.getPods().getMetric(), namespace, selector));
              case "Object" -> fetch("custom", () -> object(metric.getObject(), namespace));
              case "External" ->
                  fetch("external", () -> external(metric.getExternal().getMetric(), namespace));
              default -> new MetricReading.Failed("unknown metric source type");
            })
        .toList();
  }

  private PodMetricsResponse usages(String namespace, String selector) {
    String path = "/apis/metrics.k8s.io/v1beta1/namespaces/" + encoded(namespace) + "/pods";
    try {
      return PodMetricsResponse.of(get(path + query("labelSelector", selector)));
    } catch (ApiException | IllegalArgumentException e) {
      return PodMetricsResponse.failed(
          "unable to fetch metrics from resource metrics API: " + e.getMessage());
    }
  }

  private MetricReading pods(MetricIdentifier metric, String namespace, String selector) {
    String path = metricPath(customMetricsPath(), namespace, "pods/*/", metric);
    String query = query("labelSelector", selector, "metricLabelSelector", selectorString(metric));
    return MetricValueParser.ofPods(get(path + query));
  }

  private MetricReading object(ObjectMetricSource source, String namespace) {
    CrossVersionObjectReference object = source.getDescribedObject();
    // Metrics that describe the namespace itself are served under "metrics".
    String resource =
        object.getKind().equals("Namespace")
                && GroupVersion.parse(Objects.toString(object.getApiVersion(), ""))
                    .group()
                    .isEmpty()
            ? "metrics/"
            : restMapper.find(object.getApiVersion(), object.getKind()).qualifiedName()
                + "/"
                + encoded(object.getName())
                + "/";
    String path = metricPath(customMetricsPath(), namespace, resource, source.getMetric());
    String query = query("metricLabelSelector", selectorString(source.getMetric()));
    return MetricValueParser.ofObject(get(path + query));
  }

  private MetricReading external(MetricIdentifier metric, String namespace) {
    String path = metricPath("/apis/external.metrics.k8s.io/v1beta1", namespace, "", metric);
    return MetricValueParser.sum(get(path + query("labelSelector", selectorString(metric))));
  }

  private static String metricPath(
      String api, String namespace, String resource, MetricIdentifier metric) {
    return api + "/namespaces/" + encoded(namespace) + "/" + resource + encoded(metric.getName());
  }

  /** Runs a request. An error or a malformed response fails only this metric. */
  private static MetricReading fetch(String api, Supplier<MetricReading> request) {
    try {
      return request.get();
    } catch (ApiException | IllegalArgumentException e) {
      return new MetricReading.Failed(
          "unable to fetch metrics from " + api + " metrics API: " + e.getMessage());
    }
  }

  /** Returns the path of the preferred version of the custom metrics API. */
  private String customMetricsPath() {
    try {
      String version = get(CUSTOM).stringAt("preferredVersion", "version");
      return CUSTOM + "/" + (version == null ? "v1beta2" : version);
    } catch (ApiException e) {
      throw e.isNotFound()
          ? new ApiException(
              404, "NotFound", "no custom metrics API (custom.metrics.k8s.io) registered")
          : e;
    }
  }

  private JsonObject get(String path) {
    try {
      return Json.parseObject(client.get(path));
    } catch (TreeSyntaxException e) {
      throw new IllegalArgumentException("the response is not valid JSON: " + e.getMessage(), e);
    }
  }

  private static String selectorString(MetricIdentifier metric) {
    LabelSelector selector = metric.getSelector();
    return selector == null
        ? ""
        : kontiki.orchestrator.api.selector.LabelSelector.of(tree(selector)).toString();
  }

  private static JsonObject tree(LabelSelector selector) {
    return Json.parseObject(kontiki.orchestrator.client.Json.write(selector));
  }

  /** Builds a query string from alternating names and values, omitting pairs with no value. */
  private static String query(@Nullable String... pairs) {
    StringBuilder query = new StringBuilder();
    for (int i = 0; i < pairs.length; i += 2) {
      String value = pairs[i + 1];
      if (value != null && !value.isEmpty()) {
        query.append(query.isEmpty() ? '?' : '&').append(pairs[i]).append('=');
        query.append(encoded(value));
      }
    }
    return query.toString();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
