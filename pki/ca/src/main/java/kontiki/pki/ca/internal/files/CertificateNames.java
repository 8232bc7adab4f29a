package kontiki.pki.ca.internal.files;

import java.util.Arrays;
import java.util.Optional;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Renewal;

/** Parses the command-line names of certificate sets and certificates. */
public final class CertificateNames {
  private CertificateNames() {}

  /** Returns the set with the given command-line name. */
  public static Optional<CertificateSet> parseSet(String name) {
    return Arrays.stream(CertificateSet.values())
        .filter(set -> set.directory().equals(name))
        .findFirst();
  }

  /** Parses {@code SET/NAME}; empty if the text does not start with a set name. */
  public static Optional<Renewal.Leaf> parseLeaf(String text) {
    int slash = text.indexOf('/');
    return slash < 0
        ? Optional.empty()
        : parseSet(text.substring(0, slash))
            .map(set -> new Renewal.Leaf(set, text.substring(slash + 1)));
  }
}
