package kontiki.base.net;

import com.google.common.base.Throwables;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Classifies network failures, which libraries wrap in their own exceptions. */
public final class FailureCauses {
  private FailureCauses() {}

  /** Returns whether the failure or one of its causes has one of the types. */
  public static boolean include(@Nullable Throwable failure, Class<?>... types) {
    return failure != null
        && Throwables.getCausalChain(failure).stream()
            .anyMatch(cause -> Stream.of(types).anyMatch(type -> type.isInstance(cause)));
  }
}
