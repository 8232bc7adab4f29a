package kontiki.orchestrator.api.cel;

import org.jspecify.annotations.Nullable;

/** Resolves variables by name. Only those that the expression uses are looked up. */
public interface Variables {
  /** Returns the value of a variable, or null if it is not defined. */
  @Nullable Object find(String name);
}
