package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import kontiki.node.csi.CsiNodeService;

/** A CSI driver on this node. The mapper maps a kubelet path to the one that the driver sees. */
record CsiPlugin(
    String name, CsiNodeService service, UnaryOperator<Path> pathMapper, PolicySource rules) {
  /** Supplies the driver's current policy, which may change. */
  interface PolicySource {
    CsiDriverPolicy read() throws IOException;
  }

  String path(Path kubeletPath) {
    return pathMapper.apply(kubeletPath).toString();
  }
}
