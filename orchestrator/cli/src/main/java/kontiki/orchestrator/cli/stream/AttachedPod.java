package kontiki.orchestrator.cli.stream;

import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ObjectWaiter;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/** Attaches to the first container of a new pod and waits for it to exit, for {@code run}. */
final class AttachedPod {
  /** How long the kubelet may take to report that a container has exited. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(30);

  private final CtlApiConnection session;
  private final Consumer<String> notices;
  private final JsonObject container;
  private final ObjectWaiter watch;
  private volatile CtlFetchedObject pod;
  private boolean deleted;

  AttachedPod(CtlApiConnection session, CtlFetchedObject pod, Consumer<String> notices) {
    this.session = session;
    this.pod = pod;
    this.notices = notices;
    this.container = pod.object("spec").objects("containers").getFirst();
    this.watch = ObjectWaiter.of(session, pod);
  }

  /** Returns the container's exit code if its restart policy is Never, and otherwise 0. */
  int run(Duration startTimeout) throws IOException, InterruptedException {
    if (!await(startTimeout, () -> state().has("running") || hasExited())) {
      JsonObject waiting = state().ensureObject("waiting");
      throw new IllegalStateException(
          "timed out waiting for pod %s to start: %s %s"
              .formatted(
                  pod.name(), waiting.string("reason", "Pending"), waiting.string("message", "")));
    }
    if (container.bool("stdin")) {
      new ContainerStreams(session, pod, () -> await(STATUS_TIMEOUT, this::hasExited), notices)
          .connect(!hasExited());
    } else {
      String name = ApiRequest.escape(container.string("name", ""));
      session.print(pod.path() + "/log?follow=true&container=" + name);
    }
    if (!pod.string("spec", "restartPolicy").equals("Never")) {
      return 0;
    }
    if (!await(STATUS_TIMEOUT, this::hasExited)) {
      throw new IOException(
          "lost the connection to pod " + pod.name() + ", which is still running");
    }
    JsonObject terminated = state().ensureObject("terminated");
    int code = (int) terminated.integer("exitCode", 1);
    if (code != 0) {
      notices.accept(
          "pod %s/%s terminated (%s)"
              .formatted(pod.namespace(), pod.name(), terminated.string("reason", "Error")));
    }
    return code;
  }

  private boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
    return watch.until(
        timeout,
        current -> {
          pod = current.orElseThrow(() -> new IllegalStateException("the pod has been deleted"));
          return condition.getAsBoolean();
        });
  }

  private boolean hasExited() {
    return state().has("terminated")
        || status().integer("restartCount", 0) > 0
        || status().objectAt("lastState", "terminated") != null
        || PodFinder.isCompleted(pod);
  }

  private JsonObject state() {
    return status().ensureObject("state");
  }

  private JsonObject status() {
    return pod.object("status").objects("containerStatuses").stream()
        .filter(one -> container.string("name", "").equals(one.string("name")))
        .findFirst()
        .orElseGet(JsonObject::new);
  }

  /** Deletes the pod once; a shutdown hook may call this too. */
  synchronized void delete() {
    if (deleted) {
      return;
    }
    deleted = true;
    JsonObject options = JsonObject.of("apiVersion", "v1", "kind", "DeleteOptions");
    options.put("preconditions", JsonObject.of("uid", pod.string("metadata", "uid")));
    try {
      session.send("DELETE", pod.path(), CtlApiConnection.JSON, options);
    } catch (ApiException apiError) {
      if (!apiError.isNotFound()) {
        throw apiError;
      }
    }
  }

  /** Waits until the pod is gone, so that its name can be used again. */
  void awaitDeletion() throws InterruptedException {
    watch.until(ObjectWaiter.FOREVER, current -> current.filter(pod::hasSameUid).isEmpty());
  }
}
