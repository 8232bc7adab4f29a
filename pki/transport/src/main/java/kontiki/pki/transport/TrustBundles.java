package kontiki.pki.transport;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.TextFiles;

/** The CA certificates from a list of bundle files, and the CRLs next to those files. Immutable. */
record TrustBundles(List<X509Certificate> anchors, List<X509CRL> revocations) {
  static final TrustBundles NONE = new TrustBundles(List.of(), List.of());

  /**
   * Reads the bundles and their CRLs.
   *
   * @param before the bundles in use until now
   * @throws PkiException if a file is unusable, or the CRL of a CA that is still trusted has
   *     disappeared, which would readmit revoked certificates
   */
  static TrustBundles read(List<Path> files, TrustBundles before) throws IOException {
    List<X509Certificate> anchors = new ArrayList<>();
    List<X509CRL> revocations = new ArrayList<>();
    for (Path file : files) {
      List<X509Certificate> some = Pem.certificates(TextFiles.readPem(file), file.toString());
      anchors.addAll(some);
      revocations.addAll(Revocations.of(file, some));
    }
    for (X509Certificate anchor : anchors) {
      if (hasListOf(anchor, before.revocations) && !hasListOf(anchor, revocations)) {
        throw new PkiException(
            "the CRL of "
                + anchor.getSubjectX500Principal().getName()
                + " is missing: restore it next to "
                + files);
      }
    }
    return new TrustBundles(List.copyOf(anchors), List.copyOf(revocations));
  }

  private static boolean hasListOf(X509Certificate authority, List<X509CRL> lists) {
    return lists.stream().anyMatch(list -> Revocations.isSignedBy(list, authority));
  }
}
