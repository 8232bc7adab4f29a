package kontiki.kvstore.server.auth;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns, once per name, when auth is enabled and a client certificate's common name is not a user.
 * Often the user was simply never added, which can stall a whole Kubernetes cluster. Thread-safe.
 */
final class UnknownEtcdUserLogger {
  private static final Logger LOG = LoggerFactory.getLogger(UnknownEtcdUserLogger.class);

  /** Maximum number of names to remember; further names are not logged. */
  static final int MAX_NAMES = 100;

  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  void warnOnce(String name) {
    if (!warned.contains(name) && warned.size() < MAX_NAMES && warned.add(name)) {
      LOG.warn(
          "auth is enabled and the client certificate's user does not exist, denying its requests"
              + " user=\"{}\"; to allow them: kontiki kv user add {} --no-password, and grant it a"
              + " role",
          name,
          name);
    }
  }
}
