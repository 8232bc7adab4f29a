package kontiki.node.proxy.dns;

/** Thrown for a DNS message that violates RFC 1035 or RFC 6891. */
final class MalformedDnsMessageException extends Exception {
  private static final long serialVersionUID = 1;

  MalformedDnsMessageException(String message) {
    super(message);
  }
}
