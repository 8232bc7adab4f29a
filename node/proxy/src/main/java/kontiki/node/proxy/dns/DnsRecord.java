package kontiki.node.proxy.dns;

/** A resource record of class IN. */
public record DnsRecord(DnsName name, int ttlSeconds, DnsRecordData data) {}
