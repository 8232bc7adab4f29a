package kontiki.orchestrator.controllers;

import java.util.List;
import kontiki.orchestrator.client.WorkLoop;

/**
 * A control loop. Its constructor registers handlers on the shared informers. It acts only through
 * its work loops, which run while this process is the leader.
 */
public interface Controller {
  /** Returns the name used in logs and in {@code --controllers}, such as {@code replicaset}. */
  String name();

  List<WorkLoop<?>> loops();
}
