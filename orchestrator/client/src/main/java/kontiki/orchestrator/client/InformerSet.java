package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The shared informers of a process, which are started and stopped together. Controllers first add
 * their handlers, and {@link #start} then starts all informers. Not thread-safe before the start.
 */
public final class InformerSet implements AutoCloseable {
  private static final Duration LATE_SYNC_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration READ_ERROR_POLL_INTERVAL = Duration.ofMillis(100);

  /** The scheduler and several controllers build their own state from the events of these. */
  private static final Set<String> REQUIRED_RESOURCES = Set.of("pods", "nodes");

  private final ApiClient client;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final List<Informer<?>> informers = new ArrayList<>();
  private final List<Informer<?>> lateInformers = new CopyOnWriteArrayList<>();
  private volatile boolean running;

  public InformerSet(ApiClient client, InstantSource clock, RandomGenerator random) {
    this.client = client;
    this.clock = clock;
    this.random = random;
  }

  /** Adds an informer for a kind in all namespaces, indexed by owner. */
  public <T extends HasMetadata> Informer<T> add(Class<T> type) {
    return add(type, ListOptions.ALL);
  }

  /** Adds an informer for the objects of a kind that match the selectors. */
  public <T extends HasMetadata> Informer<T> add(Class<T> type, ListOptions selectors) {
    Resource<T> objects = client.resource(type);
    // Only Pods are trimmed. Pod templates in other kinds stay complete, because pods are created
    // from them.
    return add(type == Pod.class || type == Node.class ? objects.trimmed() : objects, selectors);
  }

  private <T extends HasMetadata> Informer<T> add(Resource<T> objects, ListOptions selectors) {
    Informer<T> informer =
        new Informer<>(objects, selectors, clock, random).index(Indexes.OWNER, Indexes::ownerUids);
    informers.add(informer);
    return informer;
  }

  /** Like {@link #add(Class)}, but pods keep the fields that {@link Resource#trimmed} drops. */
  public <T extends HasMetadata> Informer<T> addUntrimmed(Class<T> type) {
    return add(client.resource(type), ListOptions.ALL);
  }

  /**
   * Adds an informer for a kind that is rarely used or may not be served. After {@link #start},
   * waits up to a second for it to sync, so the caller must check {@link Informer#hasSynced}. It
   * does not affect {@link #waiting}. Thread-safe.
   *
   * @param setup adds the indexes and handlers
   */
  public <T extends HasMetadata> Informer<T> addLate(Class<T> type, Consumer<Informer<T>> setup) {
    Informer<T> informer = new Informer<>(client.resource(type), ListOptions.ALL, clock, random);
    setup.accept(informer);
    lateInformers.add(informer);
    if (running) {
      try {
        informer.start().awaitSync(LATE_SYNC_TIMEOUT);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return informer;
  }

  public void start() {
    List<Informer<?>> added = all();
    running = true;
    added.forEach(Informer::start);
  }

  /** Waits until all informers have synced. Returns false on timeout. */
  public boolean awaitSync(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (Informer<?> informer : informers) {
      if (!informer.awaitSync(Duration.ofNanos(end - System.nanoTime()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Like {@link #awaitSync}, but does not wait for a kind that has an unreadable object, unless it
   * is Pod or Node. See {@link Store} for what controllers get from such a kind.
   */
  public boolean awaitReadableKinds(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (Informer<?> informer : informers) {
      while (delaysStart(informer) && !informer.awaitSync(READ_ERROR_POLL_INTERVAL)) {
        if (System.nanoTime() - end >= 0) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns the names of the resources that {@link #awaitReadableKinds} waits for. */
  public List<String> delayingStart() {
    return informers.stream().filter(InformerSet::delaysStart).map(Informer::name).toList();
  }

  private static boolean delaysStart(Informer<?> informer) {
    return !informer.hasSynced()
        && (!informer.hasStoreReadError() || REQUIRED_RESOURCES.contains(informer.name()));
  }

  /** Returns the names of the resources that have not synced yet. */
  public List<String> waiting() {
    List<String> out = new ArrayList<>();
    for (Informer<?> informer : informers) {
      if (!informer.hasSynced()) {
        out.add(informer.name());
      }
    }
    return out;
  }

  /** Returns all informers in the order of addition, for simulations. */
  public List<Informer<?>> all() {
    return Stream.concat(informers.stream(), lateInformers.stream()).toList();
  }

  @Override
  public void close() {
    running = false;
    all().forEach(Informer::close);
  }
}
