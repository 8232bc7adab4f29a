package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;

/**
 * A control loop. Its constructor adds its work loops and registers handlers on the shared
 * informers. It acts only through its work loops, which run while this process is the leader.
 */
public abstract class Controller {
  protected final InstantSource clock;
  protected final ApiClient client;
  protected final ControllerSharedInformers cluster;

  /** The queue of the controller's main loop. */
  protected final WorkQueue<String> queue;

  private final String name;
  private final ControllerContext context;
  private final Map<String, Events> recorders = new ConcurrentHashMap<>();
  private final List<WorkLoop<?>> loops = new ArrayList<>();

  protected Controller(String name, ControllerContext context) {
    this.name = name;
    this.context = context;
    this.clock = context.clock();
    this.client = context.client();
    this.cluster = context.cluster();
    this.queue = new WorkQueue<>(clock);
  }

  /** Returns the name used in logs and in {@code --controllers}, such as {@code replicaset}. */
  public final String name() {
    return name;
  }

  public final List<WorkLoop<?>> loops() {
    return List.copyOf(loops);
  }

  /** Stops the controller for good. An override closes what else the controller has started. */
  protected void stop() {
    loops.forEach(WorkLoop::close);
  }

  /** Adds a work loop. Only the constructor may call this. */
  protected final void addLoop(WorkLoop<?> loop) {
    loops.add(loop);
  }

  /** Adds the main loop. Its failures are logged, but not recorded as events. */
  protected final void addLoop(WorkLoop.Reconcile<String> reconcile) {
    addLoop(new WorkLoop<>(name, queue, reconcile));
  }

  /** Adds the main loop, keyed by the informer's objects. See {@link ControllerContext#loop}. */
  protected final void addLoop(Informer<?> informer, WorkLoop.Reconcile<String> reconcile) {
    addLoop(context.loop(name, informer, queue, reconcile));
  }

  /** Shows a refused request on the object, for a loop whose keys are not those of an informer. */
  protected final void reportingFailuresOn(HasMetadata object, Runnable requests) {
    try {
      requests.run();
    } catch (ApiException e) {
      FailureEvents.warnIfUnreported(eventRecorder("controllermanager"), object, name, e);
      throw e;
    }
  }

  /**
   * Returns whether the object is being deleted without its dependents. Its pods keep running, so
   * its status must not report that they are gone.
   */
  protected static boolean isOrphaning(HasMetadata object) {
    return object.isMarkedForDeletion() && object.hasFinalizer("orphan");
  }

  /** Returns the event recorder for a component, such as {@code replicaset-controller}. */
  protected final Events eventRecorder(String component) {
    return recorders.computeIfAbsent(component, context.events());
  }

  protected final void enqueue(HasMetadata object) {
    queue.add(Store.key(object));
  }

  /** Enqueues each object that is added, updated or deleted. */
  protected final void enqueueChanges(Informer<?> informer) {
    informer.handler(ResourceHandler.each(this::enqueue));
  }

  /** Enqueues each object that is added, updated or deleted, if it passes the filter. */
  protected final <T extends HasMetadata> void enqueueChanges(
      Informer<T> informer, Predicate<T> filter) {
    enqueueChanges(informer, filter, Store::key);
  }

  /** Enqueues a related key when an object that passes the filter is added, updated or deleted. */
  protected final <T extends HasMetadata> void enqueueChanges(
      Informer<T> informer, Predicate<T> filter, Function<T, String> key) {
    informer.handler(
        ResourceHandler.each((T object) -> {
          if (filter.test(object)) {
            queue.add(key.apply(object));
          }
        }));
  }
}
