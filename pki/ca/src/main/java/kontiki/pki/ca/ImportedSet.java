package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Imports an operator's CA, with or without its key, and externally signed certificates into a set.
 * Invalid input is rejected and changes nothing. Thread-safe.
 */
final class ImportedSet {
  private final PkiDirectory directory;
  private final Authorities authorities;
  private final CertificateSet set;

  ImportedSet(PkiDirectory directory, CertificateSet set) {
    this.directory = directory;
    this.authorities = new Authorities(directory);
    this.set = set;
  }

  /**
   * Installs the CA of the set, which must have no CA yet or this same one.
   *
   * @param key null for an external CA
   * @throws PkiException if it cannot be the set's CA; the message says why
   */
  void adopt(X509Certificate authority, @Nullable PrivateKey key, Instant now) {
    String subject = authority.getSubjectX500Principal().getName();
    Chains.unfitAsAuthority(authority, now)
        .ifPresent(why -> refuse(subject + " cannot be used as a CA: it " + why));
    if (key != null && !Pem.matches(authority, key)) {
      refuse("the key does not match " + subject);
    }
    directory.change(() -> {
      requireFree(authority, key);
      PkiFiles.makeDirectory(directory.root().resolve(set.directory()));
      if (key == null) {
        authorities.keepElsewhere(set);
      } else {
        PkiFiles.writePrivate(directory.authorityKey(set), Pem.encode(key));
      }
      PkiFiles.writePublic(directory.authority(set), Pem.encode(authority));
      return set;
    });
  }

  private void requireFree(X509Certificate authority, @Nullable PrivateKey key) throws IOException {
    Path present = directory.authority(set);
    if (Files.exists(present) && !authorities.bundle(set).contains(authority)) {
      refuse(
          "the set already has a different CA: move "
              + present.getParent()
              + " away to recreate the set");
    }
    if (key == null && Files.exists(directory.authorityKey(set))) {
      refuse(
          "the CA key is on this host: move "
              + directory.authorityKey(set)
              + " to its external location and import the certificate again");
    }
    for (CertificateSet other : CertificateSet.values()) {
      if (other != set
          && Files.exists(directory.authority(other))
          && authorities.bundle(other).stream()
              .anyMatch(one -> one.getPublicKey().equals(authority.getPublicKey()))) {
        refuse(
            "this CA is already used by the set "
                + other.directory()
                + ": each set needs its own CA, or a key leaked from one gives access to the"
                + " other");
      }
    }
  }

  /**
   * Installs a certificate and its key.
   *
   * @param chain the leaf certificate first, then any intermediate CAs
   * @throws PkiException if they are not valid for this name; the message says why
   */
  void bring(String name, List<X509Certificate> chain, PrivateKey key, Instant now) {
    LeafPlan leaf =
        LeafPlan.at(set, name)
            .orElseThrow(() ->
                new PkiException(set.directory() + "/" + name + ": no such name in this set"));
    directory.change(() -> {
      if (!Files.exists(directory.authority(set))) {
        refuse("the set has no CA yet: import it first with --authority");
      }
      unfit(leaf, chain, key, now)
          .ifPresent(why -> refuse("the certificate cannot be used for " + name + ": " + why));
      StringBuilder text = new StringBuilder();
      chain.forEach(one -> text.append(Pem.encode(one)));
      PkiFiles.writePrivate(directory.key(set, name), Pem.encode(key));
      PkiFiles.writePublic(directory.certificate(set, name), text.toString());
      return set;
    });
  }

  private Optional<String> unfit(
      LeafPlan leaf, List<X509Certificate> chain, PrivateKey key, Instant now) throws IOException {
    X509Certificate own = chain.getFirst();
    if (new RevocationRegister(directory).revoked(set, own).isPresent()) {
      return Optional.of("it was revoked");
    }
    List<X509Certificate> trusted = authorities.bundle(set);
    return Chains.unfit(own, key, leaf, now)
        .or(() ->
            Chains.broken(chain, trusted, now).map(why -> "not signed by this set's CA: " + why));
  }

  /**
   * Checks that all certificates that the cluster needs were imported, since an external CA cannot
   * issue them on this host.
   *
   * @throws PkiException listing the missing or invalid certificates
   */
  void requireWhole(List<LeafPlan> leaves, Instant now) throws IOException {
    List<String> missing = new ArrayList<>();
    for (LeafPlan leaf : leaves) {
      if (leaf.set() == set) {
        unfit(leaf, now).ifPresent(why -> missing.add(leaf.name() + " (" + why + ")"));
      }
    }
    if (!missing.isEmpty()) {
      refuse(
          "the CA is external and must issue these certificates: "
              + String.join(", ", missing)
              + ": import each with `kontiki pki import "
              + set.directory()
              + "/NAME --certificate FILE --key FILE`");
    }
  }

  private Optional<String> unfit(LeafPlan leaf, Instant now) throws IOException {
    Path certificate = directory.certificate(set, leaf.name());
    Path key = directory.key(set, leaf.name());
    if (!Files.exists(certificate) || !Files.exists(key)) {
      return Optional.of("missing");
    }
    return unfit(
        leaf,
        Pem.certificates(PkiFiles.read(certificate), certificate.toString()),
        Pem.privateKey(PkiFiles.read(key), key.toString()),
        now);
  }

  private void refuse(String why) {
    throw new PkiException(set.directory() + ": " + why);
  }
}
