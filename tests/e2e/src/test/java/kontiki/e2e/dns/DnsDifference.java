package kontiki.e2e.dns;

import java.util.List;
import java.util.Locale;
import kontiki.e2e.dns.GeneratedZone.Query;

/** Two different responses to a query. */
public record DnsDifference(Query query, DnsAnswer ours, DnsAnswer theirs) {
  private static final DnsAnswer NO_NAME = new DnsAnswer("NXDOMAIN", List.of());
  private static final DnsAnswer NO_DATA = new DnsAnswer("NOERROR", List.of());

  /** Returns whether docs/dns.md lists the difference. */
  public boolean isListed() {
    return isOfExternalName()
        || isSrvWithoutPort()
        || isOfPodName()
        || isOfExistence()
        || isOfLooseName();
  }

  /** CoreDNS 1.8 says that more names exist, and ignores labels before an ExternalName Service. */
  public boolean isOfOldCoreDns() {
    return ours.equals(NO_NAME)
        && (theirs.equals(NO_DATA)
            || hasRecord(theirs, " cname ") && !nameIs("s\\d+\\.\\w+\\.svc.*"));
  }

  private boolean isOfExternalName() {
    return hasRecord(ours, " cname ")
        && (theirs.equals(NO_DATA) && !query.type().equals("CNAME")
            || theirs.records().isEmpty() && hasRecord(ours, " cname 192.0.2.1."));
  }

  private boolean isSrvWithoutPort() {
    List<String> others =
        ours.records().stream().filter(record -> !record.contains(" srv 0 0 ")).toList();
    return new DnsAnswer(ours.code(), others).equals(theirs);
  }

  private boolean isOfPodName() {
    return nameIs(".*absent\\.pod\\.cluster\\.local\\.") && theirs.equals(NO_NAME)
        || nameIs(".*\\.pod\\.cluster\\.local\\.")
            && query.type().equals("SRV")
            && ours.equals(NO_DATA);
  }

  private boolean isOfExistence() {
    if (nameIs("ns\\.dns\\.cluster\\.local\\..*")) {
      // The test's CoreDNS listens only on loopback, so it has no address for itself.
      return theirs.records().isEmpty();
    }
    if (ours.equals(NO_DATA) && theirs.equals(NO_NAME)) {
      return nameIs("(_(tcp|udp|sctp)\\.s\\d+\\.|dns).*")
          || nameIs(".*\\.arpa\\.") && !query.type().equals("PTR")
          || nameIs("((\\w+\\.)?(svc|pod)\\.)?cluster\\.local\\.") && query.type().equals("TXT");
    }
    return theirs.equals(NO_DATA)
        && ours.equals(NO_NAME)
        && (query.type().equals("SOA") || nameIs("empty\\.svc\\.cluster\\.local\\."));
  }

  private boolean isOfLooseName() {
    return ours.equals(NO_NAME)
        && nameIs(
            "http\\.tcp\\..*|.+(\\.[0-9a-f]){32}\\.ip6\\.arpa\\.|.+\\.[^.]+\\.\\w+\\.pod\\.cluster\\.local\\.");
  }

  private boolean nameIs(String pattern) {
    return query.name().toLowerCase(Locale.ROOT).matches(pattern);
  }

  private static boolean hasRecord(DnsAnswer answer, String part) {
    return answer.records().stream().anyMatch(record -> record.contains(part));
  }

  @Override
  public String toString() {
    return "%n%s%n  Kontiki: %s%n  CoreDNS: %s".formatted(query, ours, theirs);
  }
}
