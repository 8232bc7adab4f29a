package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the objects whose rules nft or iptables rejects, by checking ever smaller groups. */
public final class RejectedProxyRuleFinder {
  /** Checks the rules of some objects without applying them. */
  public interface Check<T> {
    /** Returns the error, or empty if the rules are accepted. */
    Optional<String> error(List<T> objects) throws IOException;
  }

  private RejectedProxyRuleFinder() {}

  /**
   * Returns the error of each object that is rejected on its own.
   *
   * @throws RulesRejectedException the given exception, if no object is at fault
   */
  public static <T> IdentityHashMap<T, String> findRejected(
      List<T> objects, Check<T> check, RulesRejectedException failure) throws IOException {
    IdentityHashMap<T, String> rejected = new IdentityHashMap<>();
    if (!objects.isEmpty() && check.error(List.of()).isEmpty()) {
      search(objects, check, rejected);
    }
    if (rejected.isEmpty()) {
      throw failure;
    }
    return rejected;
  }

  private static <T> void search(List<T> objects, Check<T> check, Map<T, String> rejected)
      throws IOException {
    Optional<String> error = check.error(objects);
    if (error.isPresent() && objects.size() == 1) {
      rejected.put(objects.getFirst(), error.get());
    } else if (error.isPresent()) {
      search(objects.subList(0, objects.size() / 2), check, rejected);
      search(objects.subList(objects.size() / 2, objects.size()), check, rejected);
    }
  }
}
