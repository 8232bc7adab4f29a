package kontiki.orchestrator.objects.network;

import kontiki.base.Internal;
import org.jspecify.annotations.Nullable;

/** The transport protocol of a Service port. */
@Internal
public enum Protocol {
  TCP("tcp"),
  UDP("udp"),
  SCTP("sctp");

  private final String keyword;

  Protocol(String keyword) {
    this.keyword = keyword;
  }

  /** Parses an API protocol name (TCP by default). Throws IllegalArgumentException if unknown. */
  public static Protocol of(@Nullable String name) {
    return switch (name) {
      case null -> TCP;
      case "", "TCP" -> TCP;
      case "UDP" -> UDP;
      case "SCTP" -> SCTP;
      default -> throw new IllegalArgumentException(UserText.quote(name) + " is not a protocol");
    };
  }

  /** Returns the name used by nftables and conntrack. */
  public String keyword() {
    return keyword;
  }
}
