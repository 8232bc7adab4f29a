package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.List;

/** Carries plans for services out on a node: one of the proxy modes. For one thread. */
public interface ServiceProxy {
  /** Leads connections by these plans and no others. */
  void apply(List<ServicePlan> services) throws IOException;

  /**
   * Says whether endpoints must get the packets of the clients themselves, as network policies need
   * it, from the next {@link #apply} on. Where the kernel leads connections they always do.
   *
   * @return whether connections go another way by that
   */
  default boolean showClients(boolean needed) {
    return false;
  }

  /** Looks whether what it made is still there, and puts it back if it is not. */
  void verify() throws IOException;

  /** Removes everything that this mode ever made here, whoever ran it. */
  void remove() throws IOException;
}
