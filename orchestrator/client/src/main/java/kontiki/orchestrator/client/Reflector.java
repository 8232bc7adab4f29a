package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import kontiki.base.time.Backoff;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list-and-watch state machine of an informer. It has no thread, clock or connection: {@link
 * #next} returns the next step, and the other methods receive its result. One thread drives it and
 * also runs the handlers. The store always reflects some version of the collection and never goes
 * back in time, and handlers see each change once and in order.
 */
final class Reflector<T extends HasMetadata> {
  /** The number of items per list page. */
  static final int PAGE_SIZE = 500;

  /** A watch that closes sooner than this without an event is treated as a failure. */
  static final Duration MIN_WATCH_DURATION = Duration.ofSeconds(1);

  private static final int MIN_WATCH_TIMEOUT_SECONDS = 300;
  private static final Logger LOG = LoggerFactory.getLogger(Reflector.class);

  /** The next action for the driving thread. */
  sealed interface Step {
    record ListChunk(ListOptions options) implements Step {}

    record OpenWatch(ListOptions options) implements Step {}

    record ReadWatch() implements Step {}

    record Wait(Instant until) implements Step {}
  }

  private enum State {
    LISTING,
    OPENING,
    WATCHING
  }

  private final String name;
  private final ListOptions selectors;
  private final Store<T> store;
  private final List<ResourceHandler<? super T>> handlers = new ArrayList<>();
  private final RandomGenerator random;
  private final Backoff backoff;
  private final List<DecodeResult<T>> chunks = new ArrayList<>();
  private Consumer<Set<String>> onListed = _ -> {};
  private State state = State.LISTING;
  private @Nullable String continueToken;
  private boolean listUnpaginated;
  private String resourceVersion = "";
  private @Nullable Instant notBefore;
  private Instant watchOpened = Instant.EPOCH;
  private boolean eventSeen;
  private boolean isOptional;
  private volatile boolean synced;

  Reflector(String name, ListOptions selectors, Store<T> store, RandomGenerator random) {
    this.name = name;
    this.selectors = selectors;
    this.store = store;
    this.random = random;
    this.backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), random);
  }

  void addHandler(ResourceHandler<? super T> handler) {
    handlers.add(handler);
  }

  /** Sets an action that receives the keys of each complete list. */
  void onListed(Consumer<Set<String>> action) {
    onListed = action;
  }

  void makeOptional() {
    isOptional = true;
  }

  boolean synced() {
    return synced;
  }

  Step next(Instant now) {
    if (notBefore != null && now.isBefore(notBefore)) {
      return new Step.Wait(notBefore);
    }
    notBefore = null;
    return switch (state) {
      case LISTING ->
          new Step.ListChunk(selectors.page(listUnpaginated ? 0 : PAGE_SIZE, continueToken));
      case OPENING ->
          new Step.OpenWatch(
              selectors.watchFrom(
                  resourceVersion,
                  MIN_WATCH_TIMEOUT_SECONDS + random.nextInt(MIN_WATCH_TIMEOUT_SECONDS)));
      case WATCHING -> new Step.ReadWatch();
    };
  }

  void listed(ResourceList<DecodeResult<T>> chunk) {
    chunks.addAll(chunk.items());
    continueToken = chunk.continueToken();
    if (continueToken != null) {
      return;
    }
    replace(chunks);
    chunks.clear();
    listUnpaginated = false;
    resourceVersion = chunk.resourceVersion();
    state = State.OPENING;
    backoff.reset();
    synced = true;
    store.setListError(null);
  }

  void listFailed(ApiException failure, Instant now) {
    // If the continue token expired, the collection changes too fast to paginate: list it in one
    // request.
    listUnpaginated = failure.isGone();
    if (!synced && failure.isStoreReadError()) {
      store.setListError(failure);
    }
    chunks.clear();
    continueToken = null;
    fail(failure, now);
  }

  void watchOpened(Instant now) {
    state = State.WATCHING;
    watchOpened = now;
    eventSeen = false;
  }

  void watchEvent(WatchEvent<DecodeResult<T>> event) {
    eventSeen = true;
    backoff.reset();
    HasMetadata object = metadata(event.object());
    String seen = object.getMetadata().getResourceVersion();
    switch (event.type()) {
      case ADDED, MODIFIED -> put(event.object());
      case DELETED ->
          remove(
              Store.key(object),
              event.object() instanceof DecodeResult.Readable<T>(T last) ? last : null);
      case BOOKMARK -> {}
    }
    if (seen != null) {
      resourceVersion = seen;
    }
  }

  /** Handles the end of a watch. {@code failure} is null if the server closed it normally. */
  void watchEnded(@Nullable ApiException failure, Instant now) {
    state = State.OPENING;
    if (failure == null) {
      if (!eventSeen && now.isBefore(watchOpened.plus(MIN_WATCH_DURATION))) {
        notBefore = now.plus(backoff.next());
      }
      return;
    }
    if (failure.isGone()) {
      LOG.info("informer={} event=relist version={} reason=expired", name, resourceVersion);
      state = State.LISTING;
      notBefore = now.plus(backoff.next());
      return;
    }
    fail(failure, now);
  }

  private void fail(ApiException failure, Instant now) {
    Duration wait = backoff.next();
    notBefore = now.plus(wait);
    if (isOptional && (failure.isNotFound() || failure.isForbidden())) {
      if (!synced) {
        LOG.info("informer={} event=unavailable error={}", name, failure.getMessage());
      }
      synced = true;
    } else if (backoff.failures() == 1) {
      LOG.debug("informer={} event=failed error={}", name, failure.getMessage());
    } else if (failure.isNotFound() ? backoff.failures() == 5 : backoff.failures() % 5 == 0) {
      // A resource that an older API server does not serve is reported only once.
      LOG.warn(
          "informer={} event=failing tries={} error={}",
          name,
          backoff.failures(),
          failure.getMessage());
    }
  }

  static <T extends HasMetadata> HasMetadata metadata(DecodeResult<T> item) {
    return switch (item) {
      case DecodeResult.Readable<T>(T object) -> object;
      case DecodeResult.Unreadable<T>(UnreadableObject object) -> object.metadata();
    };
  }

  private void put(DecodeResult<T> item) {
    switch (item) {
      case DecodeResult.Readable<T>(T object) -> putReadable(object);
      case DecodeResult.Unreadable<T>(UnreadableObject object) -> putUnreadable(object);
    }
  }

  private void putReadable(T object) {
    String key = Store.key(object);
    T old = store.put(object);
    if (old == null) {
      notifyHandlers(key, handler -> handler.added(object));
    } else if (!sameVersion(old, object)) {
      if (sameObject(old, object)) {
        notifyHandlers(key, handler -> handler.updated(old, object));
      } else {
        notifyHandlers(key, handler -> handler.deleted(old));
        notifyHandlers(key, handler -> handler.added(object));
      }
    }
  }

  private void putUnreadable(UnreadableObject object) {
    String key = object.key();
    LOG.warn("informer={} key={} event=unreadable reason={}", name, key, object.reason());
    if (store.get(key).filter(old -> !sameObject(old, object.metadata())).isPresent()) {
      remove(key, null);
    }
    store.putUnreadable(object);
    notifyHandlers(key, handler -> handler.unreadable(object));
  }

  /**
   * @param last the object's final state, or null if it is unknown
   */
  private void remove(String key, @Nullable T last) {
    Optional<UnreadableObject> unreadable = store.unreadable(key);
    T old = store.remove(key);
    if (old != null) {
      notifyHandlers(key, handler -> handler.deleted(last == null ? old : last));
    } else {
      unreadable.ifPresent(object -> notifyHandlers(key, handler -> handler.unreadable(object)));
    }
  }

  private void replace(List<DecodeResult<T>> items) {
    Set<String> keys = new LinkedHashSet<>();
    items.forEach(item -> keys.add(Store.key(metadata(item))));
    store.keysWithout(keys).forEach(gone -> remove(gone, null));
    onListed.accept(keys);
    items.forEach(this::put);
  }

  private void notifyHandlers(String key, Consumer<ResourceHandler<? super T>> call) {
    for (ResourceHandler<? super T> handler : handlers) {
      try {
        call.accept(handler);
      } catch (RuntimeException | StackOverflowError e) {
        LOG.error("informer={} key={} event=handler-failed", name, key, e);
      }
    }
  }

  private boolean sameVersion(T old, T object) {
    String resourceVersion = old.getMetadata().getResourceVersion();
    return resourceVersion != null
        && resourceVersion.equals(object.getMetadata().getResourceVersion());
  }

  private boolean sameObject(T old, HasMetadata object) {
    String uid = old.getMetadata().getUid();
    return uid == null || uid.equals(object.getMetadata().getUid());
  }
}
