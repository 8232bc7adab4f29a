package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import kontiki.base.time.MonotonicClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Store} in sync with a collection on the API server, using one virtual thread from
 * {@link #start} to {@link #close}. It survives any server failure: a broken watch resumes from the
 * last resource version, and an expired one causes a relist. Handlers run on the informer's thread,
 * in the order of the changes.
 *
 * <p>Failures are isolated per object. If an object cannot be decoded, the store keeps its last
 * readable version and lists it under {@link Store#unreadable}. If an index function or a handler
 * throws, the error is logged and all other indexes and handlers still see the object.
 */
public final class Informer<T extends HasMetadata> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Informer.class);

  /** How many of an informer's list or watch requests succeeded and failed. */
  public record RequestCounts(long successes, long errors) {
    private RequestCounts plus(boolean success) {
      return new RequestCounts(successes + (success ? 1 : 0), errors + (success ? 0 : 1));
    }
  }

  private final Resource<T> resource;
  private final Store<T> store;
  private final Reflector<T> core;
  private final InstantSource clock;
  private final CountDownLatch synced = new CountDownLatch(1);
  private final Thread thread;
  private final AtomicReference<RequestCounts> lists =
      new AtomicReference<>(new RequestCounts(0, 0));
  private final AtomicReference<RequestCounts> watches =
      new AtomicReference<>(new RequestCounts(0, 0));
  private volatile boolean closed;
  private volatile @Nullable Watch<T> watch;

  private boolean started;
  private UnaryOperator<T> transform = UnaryOperator.identity();
  private ObjectBudget.@Nullable Account account;

  public Informer(
      Resource<T> resource, ListOptions selectors, InstantSource clock, RandomGenerator random) {
    this.resource = resource;
    this.clock = MonotonicClock.of(clock);
    this.store = new Store<>();
    String name = resource.ref().qualifiedName();
    this.core = new Reflector<>(name, selectors, store, random);
    this.thread = Thread.ofVirtual().name("informer-" + name).unstarted(this::run);
  }

  /** Creates an informer for all objects. Add indexes and handlers before starting it. */
  public static <T extends HasMetadata> Informer<T> of(Resource<T> resource) {
    return of(resource, ListOptions.ALL);
  }

  /** Creates an informer for the objects that match the selectors. */
  public static <T extends HasMetadata> Informer<T> of(
      Resource<T> resource, ListOptions selectors) {
    return new Informer<>(
        resource, selectors, InstantSource.system(), RandomGenerator.getDefault());
  }

  /** Adds an index, unless one with this name exists. Must be called before the informer starts. */
  public Informer<T> index(String name, Function<T, List<String>> keys) {
    requireNotStarted();
    store.addIndex(name, keys);
    return this;
  }

  /** Adds a handler. Call it before the informer starts. Handlers run in the order added. */
  public Informer<T> handler(ResourceHandler<? super T> handler) {
    requireNotStarted();
    core.addHandler(handler);
    return this;
  }

  /**
   * Replaces each object before it is charged and stored, for example by a smaller one. If the
   * function throws, the object is stored as it is. Must be called before the informer starts.
   */
  public Informer<T> transform(UnaryOperator<T> function) {
    requireNotStarted();
    transform = function;
    return this;
  }

  /**
   * Counts as synced while the API server does not serve the resource or forbids it, as an older
   * one does, and keeps trying without warnings. Must be called before the informer starts.
   */
  public Informer<T> optional() {
    requireNotStarted();
    core.makeOptional();
    return this;
  }

  /** Treats objects over the budget as unreadable. Must be called before the informer starts. */
  public Informer<T> within(ObjectBudget budget) {
    requireNotStarted();
    ObjectBudget.Account newAccount = budget.new Account();
    account = newAccount;
    core.onListed(newAccount::retainOnly);
    return this;
  }

  /** Applies the process-wide budget, and records a warning event for each unreadable object. */
  public Informer<T> withinProcessBudget(Events events) {
    return within(ObjectBudget.OF_PROCESS)
        .handler(
            ResourceHandler.ofUnreadable(object -> {
              if (store.unreadable(object.key()).isPresent()) {
                events.warning(
                    object.metadata(),
                    "NotLoaded",
                    "A node cannot use this version of the object: "
                        + object.reason()
                        + ". Update or recreate it");
              }
            }));
  }

  private DecodeResult<T> admit(DecodeResult<T> item) {
    if (!(item instanceof DecodeResult.Readable<T>(T decoded))) {
      return item;
    }
    T object = transformed(decoded);
    return account != null && !account.admit(object)
        ? new DecodeResult.Unreadable<>(UnreadableObject.tooLarge(object, resource.ref()))
        : new DecodeResult.Readable<>(object);
  }

  private T transformed(T object) {
    try {
      return transform.apply(object);
    } catch (RuntimeException e) {
      LOG.error("informer={} key={} event=transform-failed", name(), Store.key(object), e);
      return object;
    }
  }

  private WatchEvent<DecodeResult<T>> admit(WatchEvent<DecodeResult<T>> event) {
    if (account != null && event.type() == WatchEvent.Type.DELETED) {
      account.release(Store.key(Reflector.metadata(event.object())));
      return event;
    }
    return event.type() == WatchEvent.Type.BOOKMARK
        ? event
        : new WatchEvent<>(event.type(), admit(event.object()));
  }

  private void requireNotStarted() {
    if (started) {
      throw new IllegalStateException("the informer for " + resource.ref() + " is already running");
    }
  }

  public Informer<T> start() {
    requireNotStarted();
    started = true;
    thread.start();
    return this;
  }

  public ResourceRef ref() {
    return resource.ref();
  }

  /** Returns the qualified resource name, such as {@code deployments.apps}. */
  public String name() {
    return resource.ref().qualifiedName();
  }

  public Store<T> store() {
    return store;
  }

  public RequestCounts listCounts() {
    return Objects.requireNonNull(lists.get());
  }

  public RequestCounts watchCounts() {
    return Objects.requireNonNull(watches.get());
  }

  /** Returns whether the initial list is in the store and has been delivered to the handlers. */
  public boolean hasSynced() {
    return core.synced();
  }

  /** Returns whether it cannot sync because the API server cannot read one of the objects. */
  public boolean hasStoreReadError() {
    return store.hasListError();
  }

  /** Waits for {@link #hasSynced}. Returns false on timeout. */
  public boolean awaitSync(Duration timeout) throws InterruptedException {
    return synced.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    closed = true;
    if (account != null) {
      account.retainOnly(Set.of());
    }
    thread.interrupt();
    Watch<T> open = watch;
    if (open != null) {
      open.close();
    }
  }

  /**
   * Runs one step if it would not block. Simulations call this instead of {@link #start}.
   *
   * @return false if there is nothing to do now
   */
  public boolean poll() {
    Reflector.Step step = core.next(clock.instant());
    Watch<T> open = watch;
    boolean wouldWait =
        step instanceof Reflector.Step.Wait
            || (step instanceof Reflector.Step.ReadWatch && open != null && !open.ready());
    if (wouldWait) {
      return false;
    }
    try {
      step(step);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  private void run() {
    while (!closed) {
      try {
        step(core.next(clock.instant()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (RuntimeException e) {
        // A bug must not stop the informer.
        LOG.error("informer={} event=step-failed", resource.ref().qualifiedName(), e);
      }
    }
    close(); // A watch may have opened while the informer was being closed.
  }

  /** Runs one step, blocking on the network or for a backoff delay. */
  private void step(Reflector.Step step) throws InterruptedException {
    switch (step) {
      case Reflector.Step.Wait wait -> {
        Duration left = Duration.between(clock.instant(), wait.until());
        if (left.isPositive()) {
          Thread.sleep(left);
        }
      }
      case Reflector.Step.ListChunk list -> list(list.options());
      case Reflector.Step.OpenWatch open -> open(open.options());
      case Reflector.Step.ReadWatch read -> read();
    }
  }

  private void list(ListOptions options) {
    try {
      ResourceList<DecodeResult<T>> chunk = resource.listEach(options, this::admit);
      lists.updateAndGet(counts -> counts.plus(true));
      core.listed(chunk);
    } catch (ApiException e) {
      lists.updateAndGet(counts -> counts.plus(false));
      core.listFailed(e, clock.instant());
    }
    if (core.synced()) {
      synced.countDown();
    }
  }

  private void open(ListOptions options) {
    try {
      watch = resource.watch(options);
      watches.updateAndGet(counts -> counts.plus(true));
      core.watchOpened(clock.instant());
    } catch (ApiException e) {
      watches.updateAndGet(counts -> counts.plus(false));
      core.watchEnded(e, clock.instant());
    }
  }

  private void read() {
    Watch<T> open = watch;
    if (open == null) {
      core.watchEnded(null, clock.instant());
      return;
    }
    WatchEvent<DecodeResult<T>> event;
    try {
      event = open.nextDecoded();
    } catch (ApiException e) {
      closeWatch(open, e);
      return;
    }
    if (event == null) {
      closeWatch(open, null);
    } else {
      core.watchEvent(admit(event));
    }
  }

  private void closeWatch(Watch<T> open, @Nullable ApiException failure) {
    open.close();
    watch = null;
    core.watchEnded(failure, clock.instant());
  }
}
