package kontiki.pki.ca;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.pki.ca.internal.files.CertificateNames;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.inspect.ListedCertificate;
import kontiki.pki.ca.internal.inspect.ListedCertificate.Kind;

/**
 * The expiry times of a host's CAs and certificates. They are published to other hosts as one line,
 * {@code apiserver/admin=1829451600,...}, in seconds since the epoch. Immutable.
 *
 * @param all the entries, in listing order
 */
public record CertificateExpiries(List<Expiry> all) {
  /** The Node annotation in which a host publishes its expiry times. */
  public static final String ANNOTATION = "kontiki.io/certificates";

  /**
   * The expiry time of one certificate.
   *
   * @param name as shown by {@code kontiki pki list} on that host, limited to characters that are
   *     safe in file names
   */
  public record Expiry(CertificateSet set, String name, Instant notAfter) {
    @Override
    public String toString() {
      return set.directory() + "/" + name;
    }
  }

  public CertificateExpiries {
    all = List.copyOf(all);
  }

  /** Collects the expiry times of this host's own certificates, not those issued to others. */
  public static CertificateExpiries of(PkiDirectory directory) throws IOException {
    List<Expiry> expiries = new ArrayList<>();
    for (ListedCertificate one : ListedCertificate.of(directory, Instant.EPOCH)) {
      if (one.kind() != Kind.ISSUED && one.certificate().isPresent()) {
        Instant notAfter = one.certificate().get().getNotAfter().toInstant();
        expiries.add(new Expiry(one.set(), IssuedCertificateStore.fileName(one.name()), notAfter));
      }
    }
    return new CertificateExpiries(expiries);
  }

  /** Parses the output of {@link #text}, skipping unknown entries from other releases. */
  public static CertificateExpiries parse(String text) {
    List<Expiry> expiries = new ArrayList<>();
    for (String one : text.split(",")) {
      parseOne(one).ifPresent(expiries::add);
    }
    return new CertificateExpiries(expiries);
  }

  private static Optional<Expiry> parseOne(String text) {
    int slash = text.indexOf('/');
    int equals = text.lastIndexOf('=');
    if (slash < 0 || equals < slash) {
      return Optional.empty();
    }
    try {
      Instant notAfter = Instant.ofEpochSecond(Long.parseLong(text.substring(equals + 1)));
      String name = IssuedCertificateStore.fileName(text.substring(slash + 1, equals));
      return CertificateNames.parseSet(text.substring(0, slash))
          .map(set -> new Expiry(set, name, notAfter));
    } catch (NumberFormatException | DateTimeException malformed) {
      return Optional.empty();
    }
  }

  /** Formats the entries as one line. */
  public String text() {
    return all.stream()
        .map(one -> one + "=" + one.notAfter().getEpochSecond())
        .collect(Collectors.joining(","));
  }
}
