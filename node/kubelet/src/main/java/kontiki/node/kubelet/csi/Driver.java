package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import kontiki.node.csi.CsiNodeService;

/**
 * A CSI driver that is available on this node.
 *
 * @param seen maps a kubelet path to the path that the driver sees
 */
record Driver(String name, CsiNodeService service, UnaryOperator<Path> seen, RuleBook rules) {
  /** Supplies the driver's current policy, which may change. */
  interface RuleBook {
    Rules read() throws IOException;
  }

  String path(Path ours) {
    return seen.apply(ours).toString();
  }
}
