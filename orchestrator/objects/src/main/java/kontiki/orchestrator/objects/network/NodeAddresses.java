package kontiki.orchestrator.objects.network;

import java.util.List;
import kontiki.base.Internal;

/** The addresses from which a gateway on a node can connect. */
@Internal
public interface NodeAddresses {
  List<String> podCidrs();

  List<String> addresses();
}
