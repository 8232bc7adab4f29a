package kontiki.orchestrator.client;

import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Receives an informer's changes, in order, on the informer's thread. Handlers must be fast, and
 * typically just enqueue a key. The store already reflects the change. Objects are shared and must
 * not be modified.
 */
public interface ResourceHandler<T> {
  void added(T object);

  void updated(T old, T object);

  /** Called with the last known state of a deleted object, which may be stale. */
  void deleted(T object);

  /**
   * Called when an undecodable object was added, changed or deleted; {@link Store#unreadable} shows
   * whether it still exists. Consumers that must fail closed override this.
   */
  default void unreadable(UnreadableObject object) {}

  /** Returns a handler that passes every added, updated or deleted object to the consumer. */
  static <T> ResourceHandler<T> each(Consumer<T> consumer) {
    return onChange((_, _) -> true, consumer);
  }

  /** Like {@link #each}, but skips updates unless the old and new objects {@code differ}. */
  static <T> ResourceHandler<T> onChange(BiPredicate<T, T> differ, Consumer<T> consumer) {
    return of(
        consumer,
        (old, object) -> {
          if (differ.test(old, object)) {
            consumer.accept(object);
          }
        },
        consumer);
  }

  /** Returns a handler that reacts only to deleted objects. */
  static <T> ResourceHandler<T> onDelete(Consumer<T> consumer) {
    return of(_ -> {}, (_, _) -> {}, consumer);
  }

  /** Returns a handler that calls one function for each kind of change. */
  static <T> ResourceHandler<T> of(
      Consumer<T> added, BiConsumer<T, T> updated, Consumer<T> deleted) {
    return new ResourceHandler<>() {
      @Override
      public void added(T object) {
        added.accept(object);
      }

      @Override
      public void updated(T old, T object) {
        updated.accept(old, object);
      }

      @Override
      public void deleted(T object) {
        deleted.accept(object);
      }
    };
  }

  /** Returns a handler that reacts only to unreadable objects. */
  static <T> ResourceHandler<T> ofUnreadable(Consumer<UnreadableObject> consumer) {
    return new ResourceHandler<>() {
      @Override
      public void added(T object) {}

      @Override
      public void updated(T old, T object) {}

      @Override
      public void deleted(T object) {}

      @Override
      public void unreadable(UnreadableObject object) {
        consumer.accept(object);
      }
    };
  }
}
