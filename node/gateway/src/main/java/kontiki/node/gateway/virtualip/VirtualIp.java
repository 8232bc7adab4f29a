package kontiki.node.gateway.virtualip;

import java.io.IOException;
import java.time.Duration;

/** The address that gateways share, as one host sees it. */
public interface VirtualIp {
  /** How long an assignment lasts, so that a gateway that crashes or hangs loses the address. */
  Duration LIFETIME = Duration.ofSeconds(15);

  /** Returns a name for this host that no other gateway has. */
  String identity() throws IOException;

  /** Assigns the address to this host for {@link #LIFETIME}, and announces that. */
  void assign() throws IOException;

  /** Removes the address from this host, if it has it. */
  void remove() throws IOException;

  /** Returns whether some host accepts connections on the address. */
  boolean isServed();
}
