package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.Connection;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.PatchType;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceList;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.jspecify.annotations.Nullable;

/**
 * A namespace on a running cluster that belongs to one test, and is deleted with its objects
 * afterwards.
 */
final class TestNamespace implements AutoCloseable {
  /** An image with busybox and a web server on port 8080. */
  static final String IMAGE = "kontiki/kubia";

  /** The timeout for every wait. It is long because a loaded host is slow. */
  private static final int TIMEOUT_SECONDS = 150;

  private static final AtomicInteger COUNT = new AtomicInteger();

  private final Path kubeconfig;
  private final ApiClient admin;
  private final String name;

  TestNamespace(Path kubeconfig) throws IOException {
    this.kubeconfig = kubeconfig;
    this.admin = ApiClient.unlimited(KubeConfig.load(kubeconfig), "conformance");
    this.name = "conformance-" + ProcessHandle.current().pid() + "-" + COUNT.incrementAndGet();
    // As in Kubernetes' framework, labels override the Pod Security defaults of the cluster.
    Namespace fresh =
        new NamespaceBuilder()
            .withNewMetadata()
            .withName(name)
            .addToLabels("pod-security.kubernetes.io/enforce", "privileged")
            .addToLabels("pod-security.kubernetes.io/warn", "privileged")
            .endMetadata()
            .build();
    assertThat(admin.resource(Namespace.class).create(fresh)).isNotNull();
    await(ServiceAccount.class, "default", "exists", _ -> true);
  }

  Path kubeconfig() {
    return kubeconfig;
  }

  String name() {
    return name;
  }

  ApiClient admin() {
    return admin;
  }

  /** Returns the administrator's connection settings for the API server. */
  Connection connection() throws IOException {
    return KubeConfig.load(kubeconfig).connection();
  }

  /** Returns the API server's response to a GET request with a bearer token. */
  byte[] getAs(String token, String path) throws IOException {
    String ca = connection().authority().pem();
    KubeConfig holder =
        KubeConfig.parse(
            """
            clusters: [{name: it, cluster: {server: '%s', certificate-authority-data: %s}}]
            users: [{name: it, user: {token: %s}}]
            contexts: [{name: it, context: {cluster: it, user: it}}]
            current-context: it
            """
                .formatted(
                    admin.server(),
                    Base64.getEncoder().encodeToString(ca.getBytes(StandardCharsets.US_ASCII)),
                    token),
            Path.of(""));
    try (ApiClient client = ApiClient.unlimited(holder, "conformance")) {
      return client.get(path);
    }
  }

  /** Returns the client for a kind in this namespace, or for a cluster-scoped kind. */
  <T extends HasMetadata> Resource<T> of(Class<T> type) {
    return admin.resource(type).inNamespace(name);
  }

  /** Creates an object from YAML, in which kind and apiVersion are optional. */
  <T extends HasMetadata> T create(Class<T> type, String yaml) {
    Resource<T> all = of(type);
    String head =
        yaml.contains("apiVersion:")
            ? ""
            : "apiVersion: " + all.ref().apiVersion() + "\nkind: " + all.ref().kind() + "\n";
    ApiRequest request =
        ApiRequest.of(
            "POST",
            all.ref().path(name, null, null),
            "application/yaml",
            (head + yaml).getBytes(StandardCharsets.UTF_8));
    try (var response = admin.raw(request)) {
      byte[] body = response.body().readAllBytes();
      if (response.status() >= 300) {
        throw ApiClient.exceptionFor(response.status(), body);
      }
      return Json.read(body, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a pod with this spec and a short termination grace period. */
  void pod(String pod, String spec) {
    create(
        Pod.class,
        "metadata: {name: %s}\nspec:\n  terminationGracePeriodSeconds: 1\n%s"
            .formatted(pod, spec.indent(2)));
  }

  /** Creates a pod that runs to completion, with a deadline of two minutes. */
  void oneShotPod(String pod, String spec) {
    pod(pod, "restartPolicy: Never\nactiveDeadlineSeconds: 120\n" + spec);
  }

  /** Runs a pod with this spec until it succeeds, and returns the log of its only container. */
  String run(String spec) {
    oneShotPod("main", spec);
    return output("main");
  }

  /** Applies a JSON merge patch to an object. */
  void merge(Class<? extends HasMetadata> type, String object, String json) {
    merge(type, object, json, null);
  }

  /** Applies a JSON merge patch to a subresource, such as status. */
  void merge(Class<? extends HasMetadata> type, String object, String json, @Nullable String part) {
    of(type).patch(object, PatchType.MERGE, json.getBytes(StandardCharsets.UTF_8), part);
  }

  /** Waits until an object satisfies a condition. Fails with the object's last state. */
  <T extends HasMetadata> T await(Class<T> type, String object, String what, Predicate<T> wanted) {
    ListOptions one = ListOptions.fields("metadata.name=" + object);
    ResourceList<T> now = of(type).list(one);
    Optional<T> last = now.items().stream().findFirst();
    if (last.filter(wanted).isPresent()) {
      return last.get();
    }
    try (Watch<T> watch = of(type).watch(one.watchFrom(now.resourceVersion(), TIMEOUT_SECONDS))) {
      for (WatchEvent<T> event = watch.next(); event != null; event = watch.next()) {
        if (event.type() == WatchEvent.Type.BOOKMARK) {
          continue;
        }
        last = Optional.of(event.object());
        if (event.type() != WatchEvent.Type.DELETED && wanted.test(event.object())) {
          return event.object();
        }
      }
    }
    throw new AssertionError(
        "%s never %s: %s".formatted(object, what, last.map(Json::text).orElse("there is none")));
  }

  /** Returns whether a container of the pod is waiting with this reason. */
  static boolean isWaitingWithReason(Pod pod, String reason) {
    return pod.getStatus().getContainerStatuses().stream()
        .map(status -> status.getState().getWaiting())
        .anyMatch(waiting -> waiting != null && reason.equals(waiting.getReason()));
  }

  /** Deletes an object and waits until it is gone. */
  void delete(Class<? extends HasMetadata> type, String object) {
    of(type).delete(object, DeleteOptions.DEFAULT);
    awaitDeleted(type, object);
  }

  /** Waits until an object is gone. */
  <T extends HasMetadata> void awaitDeleted(Class<T> type, String object) {
    ListOptions one = ListOptions.fields("metadata.name=" + object);
    ResourceList<T> now = of(type).list(one);
    if (now.items().isEmpty()) {
      return;
    }
    try (Watch<T> watch = of(type).watch(one.watchFrom(now.resourceVersion(), TIMEOUT_SECONDS))) {
      for (WatchEvent<T> event = watch.next(); event != null; event = watch.next()) {
        if (event.type() == WatchEvent.Type.DELETED) {
          return;
        }
      }
    }
    throw new AssertionError(object + " was never deleted");
  }

  /** Waits until a pod's containers are ready. */
  Pod awaitReady(String pod) {
    return await(Pod.class, pod, "became ready", Pods::isReady);
  }

  /**
   * Waits until this many lines of a pod's log contain a text. Fails if the log stream closes
   * first.
   */
  void awaitLines(String pod, String text, int count) {
    await(Pod.class, pod, "began", one -> !Pods.phase(one).equals("Pending"));
    StringBuilder seen = new StringBuilder();
    int found = 0;
    String path = of(Pod.class).ref().path(name, pod, "log") + "?follow=true";
    try (var response = admin.raw(ApiRequest.get(path));
        var lines =
            new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        seen.append(line).append('\n');
        found += line.contains(text) ? 1 : 0;
        if (found == count) {
          return;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new AssertionError(
        "%s wrote %s %d times and not %d: %s".formatted(pod, text, found, count, seen));
  }

  /** Runs a script in the first container of a pod and returns its output. */
  String shell(String pod, String script) {
    return kubectl("exec", "--quiet", pod, "--", "sh", "-c", script);
  }

  /** Waits until a pod has succeeded, and returns the log of its only container. */
  String output(String pod) {
    Pod ended = await(Pod.class, pod, "ended", Pods::isFinished);
    String log = kubectl("logs", pod);
    assertThat(Pods.phase(ended))
        .as("%s, with the log %s", Json.text(ended), log)
        .isEqualTo("Succeeded");
    return log;
  }

  /** Returns the allocatable amount of a resource on a pod's node, in CPUs or bytes. */
  String allocatable(String pod, String resource) {
    Node node = admin.resource(Node.class).get(Pods.nodeName(of(Pod.class).get(pod)));
    return node.getStatus()
        .getAllocatable()
        .get(resource)
        .getNumericalAmount()
        .setScale(0, RoundingMode.CEILING)
        .toPlainString();
  }

  /** Runs kubectl in this namespace and returns its output. The command must succeed. */
  String kubectl(String... arguments) {
    List<String> command = new ArrayList<>();
    command.addAll(List.of("kubectl", "--kubeconfig", kubeconfig.toString(), "--namespace", name));
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS))
          .as("%s exits", command)
          .isTrue();
      assertThat(process.exitValue()).as("%s prints %s", command, output).isZero();
      return output;
    } catch (IOException e) {
      throw new AssertionError("kubectl cannot be run", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  /** Deletes the namespace without waiting for it to disappear. */
  @Override
  public void close() {
    admin.resource(Namespace.class).deleteIfPresent(name, DeleteOptions.DEFAULT);
    admin.close();
  }
}
