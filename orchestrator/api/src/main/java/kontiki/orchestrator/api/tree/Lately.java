package kontiki.orchestrator.api.tree;

/**
 * The former name of {@link Interner}.
 *
 * @deprecated use {@link Interner}
 */
@Deprecated
public final class Lately<T> {
  private final Interner<T> interner = new Interner<>();

  public T one(T value) {
    return interner.intern(value);
  }
}
