package kontiki.node.proxy.dns;

/** The transport protocol of a DNS message. */
enum DnsTransport {
  UDP,
  TCP
}
