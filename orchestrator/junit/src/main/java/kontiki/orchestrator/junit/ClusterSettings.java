package kontiki.orchestrator.junit;

import java.nio.file.Path;
import java.util.List;

/**
 * What a test cluster consists of.
 *
 * @param controllers whether the controllers and the scheduler run
 * @param nodes the number of simulated nodes
 * @param crds the files and directories with the CRDs to install at startup
 */
record ClusterSettings(boolean controllers, int nodes, List<Path> crds) {
  static final ClusterSettings DEFAULT = new ClusterSettings(true, 0, List.of());
}
