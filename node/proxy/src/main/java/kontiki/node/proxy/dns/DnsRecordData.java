package kontiki.node.proxy.dns;

import java.net.Inet4Address;
import java.net.InetAddress;

/** The data of a resource record, for the types in the cluster zone (RFC 1035, 2782, 3596). */
public sealed interface DnsRecordData {

  int A = 1;
  int NS = 2;
  int CNAME = 5;
  int SOA = 6;
  int PTR = 12;
  int TXT = 16;
  int AAAA = 28;
  int SRV = 33;
  int OPT = 41;
  int ANY = 255;

  /** Returns the numeric record type. */
  int type();

  /** An A or AAAA record. */
  record Address(InetAddress address) implements DnsRecordData {
    @Override
    public int type() {
      return address instanceof Inet4Address ? A : AAAA;
    }
  }

  /** A CNAME record. */
  record Cname(DnsName target) implements DnsRecordData {
    @Override
    public int type() {
      return CNAME;
    }
  }

  /** A PTR record. */
  record Ptr(DnsName target) implements DnsRecordData {
    @Override
    public int type() {
      return PTR;
    }
  }

  /** An NS record. */
  record NameServer(DnsName target) implements DnsRecordData {
    @Override
    public int type() {
      return NS;
    }
  }

  /** A TXT record of at most 255 bytes. */
  record Text(String text) implements DnsRecordData {
    @Override
    public int type() {
      return TXT;
    }
  }

  /** An SRV record. */
  record Srv(int priority, int weight, int port, DnsName target) implements DnsRecordData {
    @Override
    public int type() {
      return SRV;
    }
  }

  /** An SOA record. In a negative response it gives the TTL for negative caching. */
  record Soa(DnsName server, DnsName mailbox, int negativeTtlSeconds) implements DnsRecordData {
    @Override
    public int type() {
      return SOA;
    }
  }
}
